package dev.pando.cli;

import dev.pando.cli.options.PathConverter;
import dev.pando.core.encoding.Utf8Text;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces each {@code @FILE} argument by the words in that file, with picocli's syntax. picocli's own expansion also
 * replaces keys and values after {@code --}, takes a byte order mark for part of a word, and silently changes text that
 * is not UTF-8.
 */
final class ArgumentFiles {
    private static final int MAX_MIB = 4;

    private final List<String> expanded = new ArrayList<>();

    /** The files that the current argument has included. Each is read once, which ends a cycle. */
    private final Set<File> included = new HashSet<>();

    private int remainingBytes = MAX_MIB << 20;

    /** The command to suggest for a file that does not start with an option; null if such a file is allowed. */
    private final @Nullable String storeCommand;

    private ArgumentFiles(@Nullable String storeCommand) {
        this.storeCommand = storeCommand;
    }

    /**
     * Returns the expanded arguments. A leading {@code @@} stands for {@code @}, and an argument that names no readable
     * file stays as it is.
     *
     * @throws IOException if a file is unusable, or the files are too large; the message is for the user
     */
    static String[] expand(String... arguments) throws IOException {
        return new ArgumentFiles(null).addAll(arguments);
    }

    /**
     * Like {@link #expand}, but rejects a file that does not start with an option. In {@code put KEY @FILE}, other
     * tools read the value from the file, and splitting it into words would store only a part of it. Also rejects a
     * leading {@code @@}, which in a key or value would lose a character.
     */
    static String[] expandOptions(String storeCommand, String... arguments) throws IOException {
        return new ArgumentFiles(storeCommand).addAll(arguments);
    }

    private String[] addAll(String[] arguments) throws IOException {
        for (String argument : arguments) {
            if (storeCommand != null && argument.startsWith("@@")) {
                throw new IOException("An argument starts with @@. Write -- before a key or value that starts with @,"
                        + " or attach an option's value, as in --map=@name.");
            }
            included.clear();
            int first = expanded.size();
            add(argument);
            boolean startsWithOption =
                    first < expanded.size() && expanded.get(first).matches("(?s)--[a-z].*");
            if (storeCommand != null && !included.isEmpty() && !startsWithOption) {
                throw new IOException(argument + " names an argument file, which must start with an option here. Store"
                        + " a file with `pando " + storeCommand + " < " + argument.substring(1)
                        + "`, or write -- before a key or value that starts with @.");
            }
        }
        return expanded.toArray(String[]::new);
    }

    private void add(String word) throws IOException {
        if (word.equals("@" + PathConverter.STANDARD_STREAM)) {
            throw new IOException("@-: arguments cannot be read from standard input. Give a file, or write " + escape()
                    + ". `append` and `put` read their data from standard input with a plain -.");
        }
        boolean isEscaped = word.startsWith("@@");
        File file = word.length() > 1 && word.startsWith("@") && !isEscaped ? new File(word.substring(1)) : null;
        if (file == null || !file.canRead()) {
            expanded.add(isEscaped ? word.substring(1) : word);
        } else if (included.add(file.getAbsoluteFile())) {
            StreamTokenizer words = wordsOf(read(file));
            while (words.nextToken() != StreamTokenizer.TT_EOF) {
                add(words.sval);
            }
        }
    }

    private String read(File file) throws IOException {
        byte[] bytes;
        try (InputStream in = new FileInputStream(file)) {
            bytes = in.readNBytes(remainingBytes + 1);
        } catch (IOException e) {
            throw unusable(file, "cannot be read: " + e.getMessage(), e);
        }
        remainingBytes -= bytes.length;
        if (remainingBytes < 0) {
            throw unusable(file, "exceeds the limit of " + MAX_MIB + " MiB for all argument files", null);
        }
        try {
            return Utf8Text.decode(bytes, "the argument file " + file);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private IOException unusable(File file, String why, @Nullable IOException cause) {
        return new IOException(
                "the argument file " + file + " " + why + ". Check the name, or write " + escape() + ".", cause);
    }

    /** Returns what to write for an argument that is no file. */
    private String escape() {
        return storeCommand == null
                ? "@@ for an argument that starts with @"
                : "-- before a key or value that starts with @";
    }

    /** White space separates words unless it is quoted, and {@code #} starts a comment. */
    private static StreamTokenizer wordsOf(String text) {
        StreamTokenizer words = new StreamTokenizer(new StringReader(text));
        words.resetSyntax();
        words.whitespaceChars(0, ' ');
        words.wordChars('!', 0xff);
        words.commentChar('#');
        "\"'".chars().forEach(words::quoteChar);
        return words;
    }
}
