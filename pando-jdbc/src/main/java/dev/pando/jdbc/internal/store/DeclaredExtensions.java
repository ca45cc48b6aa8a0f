package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.connection.Extensions;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Holds the functions and collations that the application has declared for all of the driver's databases. A store
 * takes them when it opens, and cannot add any later. So they change only while no store is open. Thread-safe.
 */
public final class DeclaredExtensions {
    /** A pool connects with nothing but a URL, so the declarations belong to the process. */
    public static final DeclaredExtensions OF_PROCESS = new DeclaredExtensions();

    /** Guarded by this. */
    private Extensions declared = Extensions.NONE;

    /** Guarded by this. */
    private final Set<Use> uses = new LinkedHashSet<>();

    /** Keeps the declarations unchanged while one store is open. */
    final class Use implements AutoCloseable {
        final Extensions extensions;

        private final Path directory;

        private Use(Extensions extensions, Path directory) {
            this.extensions = extensions;
            this.directory = directory;
        }

        @Override
        public void close() {
            end(this);
        }
    }

    private DeclaredExtensions() {}

    /**
     * Adds one declaration, or replaces an earlier one of its name.
     *
     * @throws IllegalStateException if that is a change, and a store is open
     */
    public synchronized void add(String name, Extensions one) {
        Extensions changed = declared.and(one);
        if (changed.equals(declared)) {
            return;
        }
        one.functions().forEach(this::requireNoOverload);
        if (!uses.isEmpty()) {
            throw new IllegalStateException("The declaration of " + name + " comes too late, because the database in "
                    + uses.iterator().next().directory + " is open. Declare it before the first connection, as in a"
                    + " static initializer of the main class, or call PandoDriver.stop(url) first.");
        }
        declared = changed;
    }

    /**
     * In sqlite-jdbc, two classes can share a name if they take different numbers of arguments. Here the second would
     * receive the calls of the first. Classes are compared by name, because a development tool may have reloaded one.
     */
    private void requireNoOverload(String name, Extensions.Declared later) {
        Extensions.Declared earlier = declared.functions().get(name);
        if (earlier != null && !classNameOf(earlier).equals(classNameOf(later))) {
            throw new IllegalArgumentException(name + " is already declared as " + classNameOf(earlier) + ". One"
                    + " function receives all calls of its name, and can count their arguments with args().");
        }
    }

    private static String classNameOf(Extensions.Declared function) {
        return function.factory().get().getClass().getName();
    }

    synchronized Use useIn(Path directory) {
        Use use = new Use(declared, directory);
        uses.add(use);
        return use;
    }

    private synchronized void end(Use use) {
        uses.remove(use);
    }

    /** Forgets all declarations and open stores, so that tests in one JVM do not affect each other. */
    public synchronized void reset() {
        declared = Extensions.NONE;
        uses.clear();
    }
}
