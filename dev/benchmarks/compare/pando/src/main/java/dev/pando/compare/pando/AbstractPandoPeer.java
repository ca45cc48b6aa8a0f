package dev.pando.compare.pando;

import dev.pando.CompactionPolicy;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.compare.Counter;
import dev.pando.compare.Hosts;
import dev.pando.compare.Peer;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A Pando cluster: member 0 bootstraps it, and the others join. Compaction is off, as for the other libraries. */
abstract class AbstractPandoPeer implements Peer {
    private static final String HOST = "127.0.0.1:";

    @SuppressWarnings("NullAway.Init") // set by init
    private Config config;

    private AtomicReferenceArray<@Nullable Running> members = new AtomicReferenceArray<>(0);
    private List<Counter> counters = List.of();
    private volatile int leader = -1;
    private LinkDelay delay = new LinkDelay(0);

    /** A member in this process, with its appender. */
    record Running(Member member, Appender appender) {}

    @Override
    public final String durability(boolean durable) {
        return durable ? "fdatasync on a majority before ack (the default)" : "not durable: ephemeral";
    }

    @Override
    public final void init(Config wanted) {
        config = wanted;
        delay = new LinkDelay(wanted.roundTripMs());
        members = new AtomicReferenceArray<>(wanted.members());
        counters = IntStream.range(0, wanted.members())
                .mapToObj(i -> new Counter())
                .toList();
    }

    @Override
    public final void startMember(int number) {
        Counter counter = counter(number);
        counter.reset();
        Member member = up(number, with(options(number), counter));
        members.set(number, new Running(member, appender(member, counter)));
        member.onTerm(term -> {
            if (term.leader().equals(Optional.of(member.self()))) {
                leader = number;
            } else if (leader == number) {
                leader = -1;
            }
        });
    }

    /** Bootstraps or joins the cluster. Both calls resume from existing data. */
    private Member up(int number, RaftOptions options) {
        String listen = HOST + config.port(number);
        return number == 0 ? options.start(listen) : options.join(listen, List.of(HOST + config.port(0)));
    }

    private RaftOptions options(int number) {
        RaftOptions options = Raft.options().compaction(CompactionPolicy.never());
        if (Boolean.getBoolean("rehearseFailover")) {
            options = options.rehearseFailover();
        }
        if (config.roundTripMs() > 0) {
            options = options.transport(
                    () -> delay.wrap(new TcpTransport(TcpOptions.builder().build())));
        }
        RaftOptions stored = config.durable() ? options.dataDir(config.dir(number)) : options.ephemeral();
        return config.electionMs() > 0 ? stored.electionTimeout(Duration.ofMillis(config.electionMs())) : stored;
    }

    /** Adds the options that make a member's entries reach the counter. */
    abstract RaftOptions with(RaftOptions options, Counter counter);

    abstract Appender appender(Member member, Counter counter);

    /** Returns a client's appender. The default appends to the raw log. */
    Appender appender(PandoClient client) {
        return client::appendAsync;
    }

    @Override
    public final Optional<Appender> forwarder(int member) {
        return Optional.ofNullable(members.get(member)).map(Running::appender);
    }

    @Override
    public final Optional<Client> connect(int member) {
        PandoClient client = PandoClient.connect(HOST + config.port(member));
        Appender appender = appender(client);
        return Optional.of(new Client() {
            @Override
            public CompletableFuture<?> append(byte[] payload) {
                return appender.append(payload);
            }

            @Override
            public void close() {
                client.close();
            }
        });
    }

    @Override
    public final Optional<Hosts> hosts() {
        return Optional.of(new PandoHosts(this));
    }

    @Override
    public final OptionalLong electionTimeoutMs() {
        return OptionalLong.of(options(0).electionTimeoutMs());
    }

    @Override
    public final double takeRoundTripMs() {
        return delay.takeRoundTripMs();
    }

    @Override
    public final void stopMember(int number) {
        Running running = members.getAndSet(number, null);
        if (running != null) {
            running.member().close();
        }
    }

    @Override
    public final int leader() {
        int now = leader;
        return now >= 0 && members.get(now) != null ? now : -1;
    }

    @Override
    public final CompletableFuture<?> append(byte[] payload) {
        int now = leader;
        Running running = now < 0 ? null : members.get(now);
        return running == null
                ? CompletableFuture.failedFuture(new IllegalStateException("no leader"))
                : running.appender().append(payload);
    }

    @Override
    public final Counter counter(int member) {
        return counters.get(member);
    }

    @Override
    public final void stopAll() {
        List<CompletableFuture<Void>> closing = IntStream.range(0, members.length())
                .mapToObj(i -> CompletableFuture.runAsync(() -> stopMember(i)))
                .toList();
        closing.forEach(CompletableFuture::join);
    }
}
