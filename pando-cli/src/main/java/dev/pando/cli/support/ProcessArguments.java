package dev.pando.cli.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Protects arguments that are data from the JVM's decoding. The JVM replaces each byte that is invalid in the locale's
 * character set, which in the C locale is every non-ASCII byte, so different keys would become the same.
 */
public final class ProcessArguments {
    private static final String REPLACEMENT = "\ufffd";
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private ProcessArguments() {}

    /**
     * Decodes the arguments that have lost bytes again, as UTF-8. Returns them unchanged if they are not this process's
     * arguments, or the system does not reveal the bytes.
     *
     * @param count how many of the arguments to decode, from the first
     * @throws IOException if such an argument is not UTF-8; the message is for the user
     */
    public static String[] restore(int count, String... arguments) throws IOException {
        String[] restored = arguments.clone();
        for (Map.Entry<Integer, byte[]> lost : originalBytes(List.of(arguments)).entrySet()) {
            if (lost.getKey() < count) {
                restored[lost.getKey()] = decode(lost.getValue(), lost.getKey() + 1);
            }
        }
        return restored;
    }

    /** Given this process's last arguments, returns the bytes of those that have lost some, by index, if known. */
    public static Map<Integer, byte[]> originalBytes(List<String> arguments) throws IOException {
        if (arguments.stream().noneMatch(ProcessArguments::hasReplacement) || !Files.isReadable(COMMAND_LINE)) {
            return Map.of();
        }
        List<byte[]> all = commandLine();
        List<byte[]> own = all.subList(Math.max(0, all.size() - arguments.size()), all.size());
        if (!own.stream()
                .map(bytes -> new String(bytes, localeCharset()))
                .toList()
                .equals(arguments)) {
            return Map.of();
        }
        return IntStream.range(0, own.size())
                .filter(i -> hasReplacement(arguments.get(i)))
                .boxed()
                .collect(Collectors.toMap(i -> i, own::get));
    }

    /** Given this process's last arguments, returns the bytes of each. */
    public static List<byte[]> bytes(List<String> arguments) throws IOException {
        Map<Integer, byte[]> originals = originalBytes(arguments);
        return IntStream.range(0, arguments.size())
                .mapToObj(i -> originals.getOrDefault(i, arguments.get(i).getBytes(localeCharset())))
                .toList();
    }

    /** @throws CommandException if an argument has lost bytes to the locale */
    public static void checkDecoded(List<String> arguments) {
        if (!localeCharset().equals(StandardCharsets.UTF_8)
                && arguments.stream().anyMatch(ProcessArguments::hasReplacement)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "an argument has characters that the locale's character set, " + localeCharset()
                            + ", cannot represent; set LC_ALL=C.UTF-8");
        }
    }

    private static boolean hasReplacement(String argument) {
        return argument.contains(REPLACEMENT);
    }

    private static Charset localeCharset() {
        String name = System.getProperty("sun.jnu.encoding", "UTF-8");
        return Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
    }

    /** Returns the words of the command line, each of which the file ends with a zero byte. */
    private static List<byte[]> commandLine() throws IOException {
        String[] words =
                Files.readString(COMMAND_LINE, StandardCharsets.ISO_8859_1).split("\0", -1);
        return Stream.of(words)
                .limit(words.length - 1)
                .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    private static String decode(byte[] argument, int position) throws IOException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(argument))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IOException(
                    "argument " + position + " is not valid UTF-8. Keys must be text; pass a binary value on standard"
                            + " input.",
                    e);
        }
    }
}
