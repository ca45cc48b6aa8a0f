package dev.pando.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * Generates the parts of the manual that come from the code. Some are checked in. The lists of commands and options
 * repeat the help texts and the Javadoc, so only the built site has them.
 */
public final class References {
    private References() {}

    /**
     * Runs in the repository's root. Without an argument, overwrites the checked-in files. With one, appends the lists
     * to the pages in that directory, which has a copy of the folder {@code docs}.
     */
    public static void main(String[] args) throws IOException {
        Path root = Path.of(".");
        if (args.length == 0) {
            write(generate(root), root, StandardOpenOption.TRUNCATE_EXISTING);
        } else {
            write(lists(root), Path.of(args[0]), StandardOpenOption.APPEND);
        }
    }

    private static void write(Map<String, String> files, Path directory, OpenOption mode) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue(), mode);
        }
    }

    /** Returns the text of each checked-in file, keyed by its path relative to {@code root}. */
    static Map<String, String> generate(Path root) throws IOException {
        return Map.of(
                LimitsReference.PAGE, LimitsReference.write(root),
                CommandsReference.SETTING_KEYS, CommandsReference.settingKeys());
    }

    /** Returns the text that the site adds to each page, keyed by the page's path relative to {@code root}. */
    static Map<String, String> lists(Path root) throws IOException {
        return Map.of(
                LimitsReference.PAGE, OptionsReference.descriptions(root),
                CommandsReference.PAGE, CommandsReference.write());
    }
}
