package dev.pando.internal.call;

import dev.pando.InterruptedOperationException;

/** Handles the calling thread's interrupt status while a member or client starts or closes. */
public final class Interrupts {
    private Interrupts() {}

    /** An action that an interrupt may cut short, and that is safe to repeat. */
    public interface Interruptible {
        void run() throws InterruptedException;
    }

    /** Throws if the calling thread is interrupted, and leaves its interrupt status set. */
    public static void check(String operation) {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedOperationException(
                    "The thread was interrupted before " + operation + "; nothing has changed. Retrying is safe.",
                    new InterruptedException());
        }
    }

    /**
     * Runs an action with the interrupt status cleared, repeats the action if it throws because of an interrupt, and
     * then restores the status.
     */
    public static void runUninterruptibly(Interruptible action) {
        boolean wasInterrupted = false;
        try {
            while (true) {
                wasInterrupted |= Thread.interrupted();
                try {
                    action.run();
                    return;
                } catch (InterruptedException | InterruptedOperationException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
