package dev.pando.runtime.peer;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Connects to members of Pando 0.4 and earlier, which reject a handshake unless it states their own maximum entry size
 * and election timeout. The rejection names those values, so the caller's next attempt at that address states them.
 * {@code EntryLimit} and {@code ElectionTimeouts} make that safe. Runs on the caller's event loop.
 */
public final class OlderMemberHandshakes {
    /** Matches the rejection of each such release. The groups are the rejecting member's values. */
    private static final Pattern REJECTION =
            Pattern.compile("\\(maxEntryBytes\\) is (\\d{1,8}) bytes .* election timeout (?:is )?(\\d{1,5}) ms");

    /** What the older member at each address requires. */
    private final Map<String, Required> requirements = new TreeMap<>();

    private record Required(int maxEntryBytes, int electionTimeoutMs) {
        /** A newer member welcomes other members with the highest possible entry size. */
        boolean isStatedIn(Verdict.Welcome welcome) {
            return welcome.maxEntryBytes() == maxEntryBytes;
        }
    }

    /**
     * Opens a connection.
     *
     * @param dial connects to the address, and calls the handler that it is given on the caller's event loop
     */
    public Connection connect(
            String address,
            Hello hello,
            ConnectionHandler handler,
            BiFunction<Hello, ConnectionHandler, Connection> dial) {
        Required required = requirements.get(address);
        Hello stated = required == null ? hello : adapt(hello, required);
        return dial.apply(stated, new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {
                if (required != null && !required.isStatedIn(welcome)) {
                    requirements.remove(address);
                    connection.close(); // the member has been upgraded, and must learn the real values
                } else {
                    handler.opened(connection, welcome);
                }
            }

            @Override
            public void received(Connection connection, long group, Packet packet) {
                handler.received(connection, group, packet);
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {
                handler.closed(connection, learnFrom(address, reason));
            }
        });
    }

    /** Records the values that a rejection names. Returns the reason for the caller, who then retries. */
    private ConnectionHandler.CloseReason learnFrom(String address, ConnectionHandler.CloseReason reason) {
        Matcher rejection = REJECTION.matcher(reason.detail());
        boolean namesValues = rejection.find();
        if (reason.refusal() != Verdict.Code.OPTIONS || !namesValues) {
            return reason;
        }
        Required required = new Required(Integer.parseInt(rejection.group(1)), Integer.parseInt(rejection.group(2)));
        requirements.put(address, required);
        return ConnectionHandler.CloseReason.refused(new Verdict.Refusal(
                Verdict.Code.BUSY,
                "The member runs Pando 0.4 or earlier, with a maximum entry size of " + required.maxEntryBytes()
                        + " bytes and an election timeout of " + required.electionTimeoutMs()
                        + " ms. Retrying with those values."));
    }

    private static Hello adapt(Hello hello, Required required) {
        return new Hello(
                hello.minLevel(),
                hello.maxLevel(),
                hello.cluster(),
                hello.sender(),
                hello.expected(),
                required.maxEntryBytes(),
                required.electionTimeoutMs(),
                hello.incarnation(),
                hello.address(),
                hello.descent());
    }
}
