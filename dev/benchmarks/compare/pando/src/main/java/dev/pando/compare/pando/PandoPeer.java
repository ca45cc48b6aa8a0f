package dev.pando.compare.pando;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.compare.Counter;
import dev.pando.compare.Peer;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A Pando cluster: member 0 bootstraps it, and the others join. As with the other libraries, compaction is off, and an
 * entry is a state machine command that is acknowledged once it is applied.
 */
public final class PandoPeer implements Peer {
    private static final byte[] NOTHING = {};
    private static final MachineType<ByteBuffer, byte[]> COUNTER =
            new MachineType<>("counter", Codec.buffers(), Codec.bytes());
    private static final String HOST = "127.0.0.1:";

    @SuppressWarnings("NullAway.Init") // set by init
    private Config config;

    private AtomicReferenceArray<@Nullable Running> members = new AtomicReferenceArray<>(0);
    private List<Counter> counters = List.of();
    private volatile int leader = -1;

    /** A member in this process, with its appender. */
    private record Running(Member member, Appender appender) {}

    @Override
    public String title() {
        return "Pando (TCP, its own log; state machine)";
    }

    @Override
    public String durability(boolean durable) {
        return durable ? "fdatasync on a majority before ack (the default)" : "not durable: ephemeral";
    }

    @Override
    public void init(Config wanted) {
        config = wanted;
        members = new AtomicReferenceArray<>(wanted.members());
        counters = IntStream.range(0, wanted.members())
                .mapToObj(i -> new Counter())
                .toList();
    }

    @Override
    public void startMember(int number) {
        Counter counter = counter(number);
        counter.reset();
        Member member = up(number, options(number).machine(COUNTER, () -> new Counting(counter)));
        members.set(number, new Running(member, appender(member.machine(COUNTER))));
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
        RaftOptions stored = config.durable() ? options.dataDir(config.dir(number)) : options.ephemeral();
        return config.electionMs() > 0 ? stored.electionTimeout(Duration.ofMillis(config.electionMs())) : stored;
    }

    private static Appender appender(Machine<ByteBuffer, byte[]> machine) {
        return payload -> machine.submitAsync(ByteBuffer.wrap(payload));
    }

    @Override
    public Optional<Client> connect(int member) {
        PandoClient client = PandoClient.connect(HOST + config.port(member));
        Appender appender = appender(client.machine(COUNTER));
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
    public OptionalLong electionTimeoutMs() {
        return OptionalLong.of(options(0).electionTimeoutMs());
    }

    private void stopMember(int number) {
        Running running = members.getAndSet(number, null);
        if (running != null) {
            running.member().close();
        }
    }

    @Override
    public int leader() {
        int now = leader;
        return now >= 0 && members.get(now) != null ? now : -1;
    }

    @Override
    public CompletableFuture<?> append(byte[] payload) {
        int now = leader;
        Running running = now < 0 ? null : members.get(now);
        return running == null
                ? CompletableFuture.failedFuture(new IllegalStateException("no leader"))
                : running.appender().append(payload);
    }

    @Override
    public Counter counter(int member) {
        return counters.get(member);
    }

    @Override
    public void stopAll() {
        List<CompletableFuture<Void>> closing = IntStream.range(0, members.length())
                .mapToObj(i -> CompletableFuture.runAsync(() -> stopMember(i)))
                .toList();
        closing.forEach(CompletableFuture::join);
    }

    private record Counting(Counter counter) implements StateMachine<ByteBuffer, byte[]> {
        @Override
        public byte[] apply(CommandContext context, ByteBuffer command) {
            counter.apply(command);
            return NOTHING;
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return NOTHING;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(counter.count());
            data.writeLong(counter.sum());
        }

        @Override
        public void restore(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            counter.set(data.readLong(), data.readLong());
        }
    }
}
