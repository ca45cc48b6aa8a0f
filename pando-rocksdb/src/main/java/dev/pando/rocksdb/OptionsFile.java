package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * A file in which RocksDB has recorded a database's options. RocksDB writes one whenever it opens the database for
 * writing, and keeps the last two. Its own parser is of no use here, because it omits the plug-ins that it cannot load.
 */
record OptionsFile(String name, List<String> lines) {
    private static final String PREFIX = "OPTIONS-";

    /** Reads the options files among the files of a directory, oldest first. */
    static List<OptionsFile> readAll(Path directory, Set<String> files) throws IOException {
        List<OptionsFile> all = new ArrayList<>();
        for (String name : files) {
            if (name.matches(PREFIX + "\\d+")) {
                all.add(new OptionsFile(name, Files.readAllLines(directory.resolve(name), ISO_8859_1)));
            }
        }
        all.sort(Comparator.comparingLong(file -> Long.parseLong(file.name().substring(PREFIX.length()))));
        return all;
    }

    /** Returns an option's values: one for an option of the database, and otherwise one for each column family. */
    List<String> values(String option) {
        String start = option + "=";
        return lines.stream()
                .map(String::strip)
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .toList();
    }
}
