package dev.pando.transport.tcp;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Address;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides in which order one transport tries the IP addresses of a host:
 *
 * <ol>
 *   <li>the current addresses, least recently tried first, so that a caller that gives up on one gets another next;
 *   <li>addresses that only the JVM's cache still lists;
 *   <li>between members, the address from which the expected member last connected, because DNS may lag behind a move.
 *       It is always last, so that the process at the configured name wins over a copy.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class DialOrder {
    // The fields are guarded by this object.
    private final Map<InetSocketAddress, Long> lastTried = new RecentlyUsed<>();
    private final Map<MemberId, InetAddress> sources = new RecentlyUsed<>();
    private long attempts;

    synchronized List<InetAddress> candidates(Address target, NameResolver.Answer answer, Hello hello) {
        boolean isBetweenMembers = hello.sender() != null && hello.expected() != null;
        InetAddress source =
                isBetweenMembers && NameResolver.mayMove(target.host()) ? sources.get(hello.expected()) : null;
        Stream<InetAddress> current = answer.current().stream()
                .sorted(Comparator.comparing(
                        host -> lastTried.getOrDefault(new InetSocketAddress(host, target.port()), 0L)));
        return Stream.concat(Stream.concat(current, answer.cached().stream()), Stream.ofNullable(source))
                .distinct()
                .toList();
    }

    synchronized void tried(InetSocketAddress address) {
        lastTried.put(address, ++attempts);
    }

    /** Moves an address to the front, because the expected member is there. */
    synchronized void confirmed(InetSocketAddress address) {
        attempts++;
        lastTried.put(address, -attempts);
    }

    /** Returns an acceptor that also records where the accepted members connect from. */
    Transport.Acceptor observing(Transport.Acceptor acceptor) {
        return new Transport.Acceptor() {
            @Override
            public Optional<Verdict.Refusal> checkPeer(Connection connection) {
                return acceptor.checkPeer(connection);
            }

            @Override
            public Verdict greet(Hello hello) {
                return acceptor.greet(hello);
            }

            @Override
            public int highestLevel() {
                return acceptor.highestLevel();
            }

            @Override
            public ConnectionHandler accepted(Connection connection, Hello hello) {
                recordSource(hello.sender(), connection.remoteAddress());
                return acceptor.accepted(connection, hello);
            }
        };
    }

    private void recordSource(@Nullable MemberId member, String remoteAddress) {
        if (member == null) {
            return;
        }
        try {
            InetAddress source = Address.parse(remoteAddress).resolve().get(0); // an IP address needs no lookup
            synchronized (this) {
                sources.put(member, source);
            }
        } catch (UnknownHostException e) {
            // The interface of a link-local address has disappeared, so the address is of no use.
        }
    }
}
