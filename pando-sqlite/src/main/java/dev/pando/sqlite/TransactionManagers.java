package dev.pando.sqlite;

import java.util.List;
import java.util.Set;

/**
 * Recognizes the libraries that need {@code getAutoCommit()} to be true outside their own transactions.
 *
 * <p>No single value is safe. If it is true, MyBatis and many utility methods skip their rollback. If it is false, JDBI
 * skips its rollback, and jOOQ and Spring do not announce where their transaction begins.
 */
final class TransactionManagers {
    private static final List<String> PACKAGES = List.of("org.jdbi.", "org.jooq.", "org.springframework.jdbc.");

    /** The methods through which proxies and wrappers of a connection forward the call. */
    private static final Set<String> FORWARDING = Set.of("getAutoCommit", "invoke");

    private TransactionManagers() {}

    /** Returns whether such a library has made the running call of {@code getAutoCommit()}. */
    static boolean isCaller() {
        String caller = StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> !FORWARDING.contains(frame.getMethodName()))
                        .dropWhile(frame -> FORWARDING.contains(frame.getMethodName()))
                        .map(StackWalker.StackFrame::getClassName)
                        .findFirst()
                        .orElse(""));
        return PACKAGES.stream().anyMatch(caller::startsWith);
    }
}
