package dev.pando.internal.evolution;

import dev.pando.MachineType;

/** Compares two results of one command in the same way as members do. */
public final class ResultComparison {
    private static final long INDEX = 1;

    private ResultComparison() {}

    /**
     * Returns whether members of these types would report these results as a divergence. A JSON codec finds the maps
     * and floats by decoding, so it takes a record for a map where the declared type is {@code Object}.
     */
    public static boolean differ(MachineType<?, ?> a, byte[] resultA, MachineType<?, ?> b, byte[] resultB) {
        return encodingsDiffer(
                new ResultFormat<>(a), withMarks(a, resultA), new ResultFormat<>(b), withMarks(b, resultB));
    }

    private static <R> EncodedResult withMarks(MachineType<?, R> type, byte[] bytes) {
        ResultFormat<R> format = new ResultFormat<>(type);
        EncodedResult unmarked = new EncodedResult(bytes);
        if (format.kind() != ResultFormat.Kind.JSON) {
            return unmarked;
        }
        try {
            EncodedResult marked = format.encode(type.results().decode(bytes));
            return encodingsDiffer(format, unmarked, format, marked) ? unmarked : marked;
        } catch (IllegalArgumentException e) { // the codec can only write this type
            return unmarked;
        }
    }

    /** Like {@link #differ}, for results that have their marks. */
    public static boolean encodingsDiffer(
            ResultFormat<?> a, EncodedResult resultA, ResultFormat<?> b, EncodedResult resultB) {
        ResultDigester digesterA = new ResultDigester(a);
        ResultDigester digesterB = new ResultDigester(b);
        long checksumA = digesterA.add(INDEX, resultA);
        long checksumB = digesterB.add(INDEX, resultB);
        FieldSums fieldsA = digesterA.fields();
        FieldSums fieldsB = digesterB.fields();
        if (checksumA == checksumB) {
            return false;
        }
        return FieldSums.haveSameShape(fieldsA.sums(), fieldsB.sums())
                || fieldsA.difference(fieldsA.sums(), fieldsB.keys(), fieldsB.sums()) != 0;
    }
}
