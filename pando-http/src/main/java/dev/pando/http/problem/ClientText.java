package dev.pando.http.problem;

/** Parses and quotes text that a client has sent. Stateless. */
public final class ClientText {
    private static final int MAX_QUOTED_CHARS = 100;

    private ClientText() {}

    /**
     * Parses an integer.
     *
     * @param what names the value in an error message
     * @throws ProblemException if the text is not an integer within the bounds
     */
    public static long number(String what, String text, long min, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw ProblemException.invalid(
                what + " must be an integer from " + min + " to " + max + ", not '" + brief(text) + "'.");
    }

    /** Shortens a text for an error message. */
    public static String brief(String text) {
        if (text.length() <= MAX_QUOTED_CHARS) {
            return text;
        }
        boolean splitsSurrogatePair = Character.isHighSurrogate(text.charAt(MAX_QUOTED_CHARS - 1));
        int end = splitsSurrogatePair ? MAX_QUOTED_CHARS - 1 : MAX_QUOTED_CHARS;
        return text.substring(0, end) + "…";
    }
}
