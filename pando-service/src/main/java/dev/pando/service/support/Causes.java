package dev.pando.service.support;

import java.util.Objects;
import java.util.stream.Stream;

/** Describes what a handler has thrown, without its stack trace. */
public final class Causes {
    private static final int MAX_CAUSES = 10;

    private Causes() {}

    /**
     * Like {@link #describe(Throwable)}, and adds the innermost line of the application that the exception has passed.
     *
     * @param request a class of the application
     */
    public static String describe(Throwable thrown, Class<?> request) {
        String application = request.getPackageName().replaceFirst("^(\\w+\\.\\w+\\.).*", "$1");
        try {
            return describe(thrown)
                    + Stream.of(thrown.getStackTrace())
                            .filter(frame -> isOf(application, frame.getClassName()))
                            .findFirst()
                            .map(Causes::placeOf)
                            .orElse("");
        } catch (Throwable unprintable) { // the application may override getStackTrace()
            return describe(thrown);
        }
    }

    private static boolean isOf(String application, String className) {
        return application.isEmpty() ? !className.contains(".") : className.startsWith(application);
    }

    private static String placeOf(StackTraceElement frame) {
        String outerClass = frame.getClassName().replaceAll(".*\\.|\\$.*", "");
        return frame.getLineNumber() > 0 ? " (in " + outerClass + ", line " + frame.getLineNumber() + ")" : "";
    }

    /** Libraries wrap their errors, so the text includes the root cause. */
    public static String describe(Throwable thrown) {
        try {
            Throwable root = thrown;
            for (int depth = 0; depth < MAX_CAUSES && root.getCause() != null; depth++) {
                root = root.getCause();
            }
            String text = thrown.toString();
            String rootText = Objects.requireNonNullElse(root.getMessage(), root.toString());
            return text.contains(rootText) ? text : text + " (" + root + ")";
        } catch (Throwable unprintable) { // the application may override getMessage()
            return thrown.getClass().getName();
        }
    }
}
