package dev.pando.service.support;

import java.util.concurrent.Callable;

/**
 * Passes a handler's checked exception through the methods of a state machine, which declare none. The member expects
 * such exceptions from other JVM languages, and reports them under their own names.
 */
public final class Unchecked {
    private Unchecked() {}

    public static <T> T call(Callable<T> code) {
        try {
            return code.call();
        } catch (Exception e) {
            throw Unchecked.<RuntimeException>rethrow(e);
        }
    }

    @SuppressWarnings("unchecked") // the cast is erased, which is the purpose
    private static <E extends Exception> RuntimeException rethrow(Exception thrown) throws E {
        throw (E) thrown;
    }
}
