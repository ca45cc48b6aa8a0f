package dev.pando.status;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One field of a {@link PeerReport}, and how its value travels as named numbers. A flag or a number takes one name. A
 * collection takes one name for each element: the field's name, which then ends with a dot, and the element's key.
 *
 * @param maxNames the most names that the field takes. Further elements are left out
 * @param encoder returns a value's numbers by key. The key of a flag or a number is empty
 * @param decoder the inverse of the encoder. Given no numbers, it returns the value of an absent field
 */
public record ReportField<T>(
        String name, int maxNames, Function<T, Map<String, Long>> encoder, Function<Map<String, Long>, T> decoder) {

    /** A flag that is left out if it is false. */
    static ReportField<Boolean> flag(String name) {
        return new ReportField<>(name, 1, isSet -> isSet ? Map.of("", 1L) : Map.of(), ReportField::isSet);
    }

    /** A flag that is also sent if it is false. */
    static ReportField<Boolean> explicitFlag(String name) {
        return new ReportField<>(name, 1, isSet -> Map.of("", isSet ? 1L : 0L), ReportField::isSet);
    }

    private static boolean isSet(Map<String, Long> numbers) {
        return numbers.getOrDefault("", 0L) != 0;
    }

    /** A number that is left out if it has its default value. */
    static ReportField<Long> number(String name, long byDefault) {
        return new ReportField<>(
                name,
                1,
                value -> value == byDefault ? Map.of() : Map.of("", value),
                numbers -> numbers.getOrDefault("", byDefault));
    }

    /** A number that is also sent if it is 0. */
    static ReportField<Long> explicitNumber(String name) {
        return new ReportField<>(name, 1, value -> Map.of("", value), numbers -> numbers.getOrDefault("", 0L));
    }

    /**
     * @param writer returns an element's key and number. Of elements with the same key, the last is sent
     * @param reader builds an element from the dot-separated parts of its key, and its number
     */
    static <E> ReportField<List<E>> list(
            String prefix,
            int maxSize,
            Function<E, Map.Entry<String, Long>> writer,
            BiFunction<String[], Long, E> reader) {
        return new ReportField<>(prefix, maxSize, list -> encode(list, writer), numbers -> decode(numbers, reader));
    }

    /** A number for each of some state machines, by id. */
    static ReportField<Map<Integer, Long>> byMachine(String prefix, int maxSize) {
        return new ReportField<>(
                prefix,
                maxSize,
                map -> encode(map.entrySet(), entry -> Map.entry(entry.getKey().toString(), entry.getValue())),
                ReportField::decodeByInteger);
    }

    /** A set of positions. Bit {@code i} of the number with the key {@code N} is position {@code 64 * N + i}. */
    static ReportField<BitSet> bits(String prefix, int maxPositions) {
        int maxWords = (maxPositions + Long.SIZE - 1) / Long.SIZE;
        return new ReportField<>(prefix, maxWords, ReportField::encodeBits, numbers -> decodeBits(numbers, maxWords));
    }

    private static Map<String, Long> encodeBits(BitSet bits) {
        long[] words = bits.toLongArray();
        List<Integer> used = IntStream.range(0, words.length)
                .filter(n -> words[n] != 0)
                .boxed()
                .toList();
        return encode(used, n -> Map.entry(n.toString(), words[n]));
    }

    private static BitSet decodeBits(Map<String, Long> numbers, int maxWords) {
        Map<Integer, Long> words = decodeByInteger(numbers);
        return BitSet.valueOf(IntStream.range(0, maxWords)
                .mapToLong(n -> words.getOrDefault(n, 0L))
                .toArray());
    }

    private static Map<Integer, Long> decodeByInteger(Map<String, Long> numbers) {
        Map<Integer, Long> map = new LinkedHashMap<>();
        decode(numbers, (key, number) -> Map.entry(Integer.valueOf(String.join(".", key)), number))
                .forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }

    private static <E> Map<String, Long> encode(Collection<E> elements, Function<E, Map.Entry<String, Long>> writer) {
        Map<String, Long> numbers = new LinkedHashMap<>();
        elements.stream().map(writer).forEach(entry -> numbers.put(entry.getKey(), entry.getValue()));
        return numbers;
    }

    private static <E> List<E> decode(Map<String, Long> numbers, BiFunction<String[], Long, E> reader) {
        List<E> elements = new ArrayList<>();
        for (Map.Entry<String, Long> number : numbers.entrySet()) {
            try {
                elements.add(reader.apply(number.getKey().split("\\.", -1), number.getValue()));
            } catch (IllegalArgumentException | IndexOutOfBoundsException ignored) {
                // A later release may use other keys, and readers ignore the names that they do not know.
            }
        }
        return List.copyOf(elements);
    }

    void write(T value, Map<String, Long> metrics) {
        encoder.apply(value).entrySet().stream()
                .limit(maxNames)
                .forEach(number -> metrics.put(name + number.getKey(), number.getValue()));
    }
}
