package dev.pando.http.request;

import dev.pando.http.problem.ProblemException;
import java.util.List;
import java.util.Optional;

/** What an {@code HttpServer} serves: a member or a host. Implementations are thread-safe. */
public interface Api {
    /** Returns the routes whose paths name no group. */
    List<Route> routes();

    /** Returns the group that a path names, if {@link #routesAt} would reveal that group's state. */
    default Optional<String> guardedGroup(String path) {
        return Optional.empty();
    }

    /**
     * Returns the routes among which a request's path is looked up.
     *
     * @throws ProblemException if the path names something that cannot be served
     */
    default List<Route> routesAt(String path) {
        return RecipePaths.candidates(routes(), path);
    }

    /** Returns a number that changes whenever a member that is served applies entries. */
    long progress();

    /** Called every second. */
    void tick();

    /** Releases all subscriptions and connections. The member or host keeps running. */
    void close();
}
