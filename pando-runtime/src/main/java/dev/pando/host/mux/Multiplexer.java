package dev.pando.host.mux;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.channel.Channel;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each group of a host or client a {@link Transport} whose connections are {@link Channel}s on shared links.
 * Thread-safe. Timers and batched writes run on one event loop, which the multiplexer obtains and closes.
 */
public final class Multiplexer implements AutoCloseable {
    /** The name under which a host serves requests that are not for a group. */
    public static final String ADMIN = "";

    private final MuxContext context;
    private final Links links;
    private volatile Transport.@Nullable Listening listening;

    private Multiplexer(MuxContext context) {
        this.context = context;
        this.links = new Links(context);
    }

    /**
     * Creates a host's multiplexer.
     *
     * @param loops supplies a loop on the pool that runs Raft, so that heartbeats stop when that pool does
     * @param isDiskStalled asked for each heartbeat; must not block
     * @param notListening returns the rejection for a name without an acceptor; must not block
     */
    public static Multiplexer forHost(
            Transport network,
            Supplier<EventLoop> loops,
            LongSupplier random,
            MemberId hostId,
            int electionTimeoutMs,
            BooleanSupplier isDiskStalled,
            Function<String, Verdict.Refusal> notListening) {
        LinkHandshake handshake = new LinkHandshake(new HostProcess(hostId, random.getAsLong()), electionTimeoutMs);
        return new Multiplexer(
                new MuxContext(network, loops.get(), handshake, new GroupAcceptors(notListening), isDiskStalled));
    }

    /** Creates a client's multiplexer, which only opens channels. */
    public static Multiplexer forClient(Transport network, Supplier<EventLoop> loops) {
        GroupAcceptors none =
                new GroupAcceptors(group -> new Verdict.Refusal(Verdict.Code.UNKNOWN_GROUP, "A client has no groups."));
        return new Multiplexer(new MuxContext(network, loops.get(), new LinkHandshake(null, 0), none, () -> false));
    }

    /** Binds the host's address and returns the port. Peers are told to retry until {@link #advertise} is called. */
    public int listen(String bindAddress) throws IOException {
        Transport.Listening bound = context.network().listen(bindAddress, new Transport.Acceptor() {
            @Override
            public Verdict greet(Hello hello) {
                return context.handshake().greet(hello);
            }

            @Override
            public ConnectionHandler accepted(Connection connection, Hello hello) {
                return links.accepted(connection, hello);
            }
        });
        listening = bound;
        return bound.port();
    }

    /** Restricts the channels that clients may open. Call it before {@link #advertise}. */
    public void setGate(ChannelGate gate) {
        context.acceptors().setGate(gate);
    }

    /** Sets the address that the host announces to its peers. */
    public void advertise(String address) {
        context.handshake().advertise(address);
    }

    /**
     * Returns a new transport for a group, or for {@link #ADMIN}. Its {@code listen} ignores the address and registers
     * the acceptor under the name. Its {@code close} closes only its own channels, and frees the name.
     *
     * @throws IllegalArgumentException if the name is not valid
     */
    public Transport channels(String group) {
        return new GroupTransport(
                isReserved(group) ? group : GroupNames.check(group), links, context.acceptors(), this::port);
    }

    static boolean isReserved(String name) {
        return name.equals(ADMIN) || name.equals(GroupNames.METADATA);
    }

    private int port() {
        Transport.Listening bound = listening;
        return bound == null ? 0 : bound.port();
    }

    /** Returns the advertised addresses of the hosts to which a link is open, sorted. */
    public List<String> connectedHosts() {
        return links.connectedHosts();
    }

    /**
     * Opens a further connection to an address whose dial has had no response. A machine that is switched off refuses
     * nothing, so that dial may notice the machine's return only seconds later. It continues, in case the host is slow.
     */
    public void redial(String address) {
        links.redial(address);
    }

    /** Closes all channels and links, and stops listening. The network transport stays open. Idempotent. */
    @Override
    public void close() {
        links.close();
        context.loop().close();
        Transport.Listening bound = listening;
        if (bound != null) {
            bound.close();
        }
    }
}
