package dev.pando.sqlite.internal.onstore;

import dev.pando.sqlite.internal.sql.Control;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Set;

/**
 * Recognizes from the stack which SQL library is calling an {@code onStore} handler's connection, where the JDBC call
 * alone leaves the intent unclear. Runs on the handler's thread.
 */
final class Libraries {
    private static final String JDBI = "org.jdbi.";
    private static final String MYBATIS = "org.apache.ibatis.";
    private static final List<String> MANAGERS = List.of(JDBI, "org.jooq.", "org.springframework.jdbc.");

    /** The methods through which proxies and wrappers of a connection forward a call. */
    private static final Set<String> FORWARDING =
            Set.of("getAutoCommit", "setAutoCommit", "commit", "rollback", "invoke");

    private Libraries() {}

    /**
     * Returns whether the caller needs {@code getAutoCommit()} to be true outside its own transactions.
     *
     * <p>No single value is safe. If it is true, MyBatis and many utility methods skip their rollback. If it is false,
     * JDBI, jOOQ and Spring do not announce where their transaction begins.
     */
    static boolean needsAutoCommit() {
        return !callingMethodsOf(MANAGERS).isEmpty();
    }

    /** Without a begin, JDBI's commit and rollback only turn auto-commit on. Returns which of them is doing so. */
    static Control omittedByJdbi() {
        List<String> methods = callingMethodsOf(List.of(JDBI));
        if (methods.contains("rollback")) {
            return Control.ROLLBACK;
        }
        return methods.contains("commit") ? Control.COMMIT : Control.NONE;
    }

    /** Returns whether JDBI is ending the transaction of a callback. */
    static boolean isJdbiCallback() {
        return callingMethodsOf(List.of(JDBI)).contains("inTransaction");
    }

    static boolean isMyBatisClosing() {
        return callingMethodsOf(List.of(MYBATIS)).contains("close");
    }

    /** Returns a library's methods between the application and the connection; empty if other code has called. */
    private static List<String> callingMethodsOf(List<String> packages) {
        return StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> !frame.getMethodName().equals("invoke"))
                        .dropWhile(frame -> FORWARDING.contains(frame.getMethodName()) && !isIn(packages, frame))
                        .takeWhile(frame -> isIn(packages, frame))
                        .map(StackFrame::getMethodName)
                        .toList());
    }

    private static boolean isIn(List<String> packages, StackFrame frame) {
        return packages.stream().anyMatch(frame.getClassName()::startsWith);
    }
}
