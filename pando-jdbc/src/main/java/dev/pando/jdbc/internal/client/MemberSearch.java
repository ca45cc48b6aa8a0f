package dev.pando.jdbc.internal.client;

import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.jdbc.internal.wire.Ending;
import dev.pando.transport.Verdict;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Opens a session on the first member of a URL that accepts one. One thread uses it, once. */
final class MemberSearch {
    private static final String CANNOT_CONNECT = "08001";
    private static final String NOT_AUTHORIZED = "28000";

    /** For how long members that respond, but are not ready, are asked again. That covers an election. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);

    private static final Duration BACK_OFF = Duration.ofMillis(200);

    private final MemberLinks links;
    private final ConnectionOptions options;
    private final @Nullable String shellUser;

    /** The failures of the latest round. */
    private final List<Failure> failures = new ArrayList<>();

    private record Failure(String address, Ending ending, Verdict.@Nullable Code rejection) {}

    MemberSearch(MemberLinks links, ConnectionOptions options, @Nullable String shellUser) {
        this.links = links;
        this.options = options;
        this.shellUser = shellUser;
    }

    ClientSession run() throws SQLException {
        Duration loginTimeout = LoginTimeout.current();
        Duration retryTime = loginTimeout.isZero() ? RETRY_TIME : Collections.min(List.of(loginTimeout, RETRY_TIME));
        long endNanos = links.environment.nowNanos() + retryTime.toNanos();
        while (true) {
            ClientSession session = tryEach(loginTimeout);
            if (session != null) {
                return session;
            }
            boolean isReplaced = isClusterReplaced();
            if (isReplaced) {
                links.forgetCluster();
            }
            boolean mayRecover = isReplaced || hasFailure(Ending.Cause.UNAVAILABLE);
            if (!mayRecover || links.environment.nowNanos() >= endNanos) {
                throw error();
            }
            links.environment.park(BACK_OFF.toNanos());
        }
    }

    /** @param loginTimeout shared by the members; zero to rely on the transport's timeouts */
    private @Nullable ClientSession tryEach(Duration loginTimeout) throws SQLException {
        failures.clear();
        List<String> candidates = links.candidates();
        int timeoutMs = Math.clamp(loginTimeout.toMillis() / candidates.size(), 0, Integer.MAX_VALUE);
        for (String address : candidates) {
            if (Thread.currentThread().isInterrupted()) {
                throw new SQLNonTransientConnectionException(
                        "The thread was interrupted while it connected.", CANNOT_CONNECT);
            }
            MemberLink link = links.linkTo(address);
            try {
                ClientSession session = ClientSession.open(links, link, options, shellUser, timeoutMs);
                links.prefer(link);
                return session;
            } catch (Ending e) {
                failures.add(new Failure(address, e, link.rejection()));
            }
        }
        return null;
    }

    private boolean isClusterReplaced() {
        return failures.stream().anyMatch(failure -> failure.rejection == Verdict.Code.SUPERSEDED)
                || failures.stream().allMatch(failure -> failure.rejection == Verdict.Code.OTHER_CLUSTER);
    }

    private boolean hasFailure(Ending.Cause cause) {
        return failures.stream().anyMatch(failure -> failure.ending.cause == cause);
    }

    private SQLException error() {
        StringJoiner message = new StringJoiner(" ").add("No member has accepted the connection.");
        failures.forEach(failure -> message.add("[" + failure.address + "] " + failure.ending.reason()));
        return hasFailure(Ending.Cause.DENIED)
                ? new SQLInvalidAuthorizationSpecException(message.toString(), NOT_AUTHORIZED)
                : new SQLTransientConnectionException(message.toString(), CANNOT_CONNECT);
    }
}
