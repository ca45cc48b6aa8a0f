package dev.pando.cli.support;

/** A removable JVM shutdown hook, for cleaning up when a signal ends the process. */
public final class ShutdownHook {
    private final Thread thread;
    private volatile boolean running;

    private ShutdownHook(Runnable action, String name) {
        thread = new Thread(
                () -> {
                    running = true;
                    action.run();
                },
                name);
    }

    /** Registers an action to run at shutdown, on a thread with the given name. */
    public static ShutdownHook add(String name, Runnable action) {
        ShutdownHook hook = new ShutdownHook(action, name);
        Runtime.getRuntime().addShutdownHook(hook.thread);
        return hook;
    }

    /** Returns whether the JVM is shutting down and the action has started. */
    public boolean isRunning() {
        return running;
    }

    /** Unregisters the hook. Does nothing if shutdown has already begun. */
    public void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, so the hook is running or has finished.
        }
    }
}
