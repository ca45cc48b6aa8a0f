package dev.pando.compare.ratis;

import dev.pando.compare.Counter;
import dev.pando.compare.Peer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/**
 * Apache Ratis with its gRPC transport and segmented log.
 *
 * <p>{@code RaftServer.submitClientRequestAsync} blocks until a pool thread has appended the request, so a caller that
 * uses it directly keeps few requests in flight. Ratis's asynchronous client avoids that by queueing requests on a gRPC
 * stream, from which a server thread submits them in order. This adapter does the same with an in-memory queue, because
 * the other libraries are also measured without a client connection.
 */
public final class RatisPeer implements Peer {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

    /** Above the load generator's maximum in flight, so that Ratis rejects no request. */
    private static final int MAX_PENDING = 1 << 14;

    private final ClientId client = ClientId.randomId();
    private final ExecutorService stream = Executors.newSingleThreadExecutor();
    private Config config;
    private RaftGroup group;
    private RaftServer[] servers;
    private Counter[] counters;
    private long callId;
    private volatile int current = -1;

    @Override
    public String title() {
        return "Apache Ratis 3.3.0 (gRPC)";
    }

    @Override
    public String durability(boolean durable) {
        return durable ? "fsync before ack (default)" : "not durable at ack: unsafe-flush (fsync in background)";
    }

    @Override
    public void init(Config c) {
        config = c;
        servers = new RaftServer[c.members()];
        counters = new Counter[c.members()];
        List<RaftPeer> peers = new ArrayList<>();
        for (int i = 0; i < c.members(); i++) {
            counters[i] = new Counter();
            peers.add(RaftPeer.newBuilder()
                    .setId("n" + i)
                    .setAddress("127.0.0.1:" + c.port(i))
                    .build());
        }
        group = RaftGroup.valueOf(GROUP, peers);
    }

    @Override
    public void startMember(int i) throws Exception {
        boolean restart = Files.exists(storageDir(config, i));
        counters[i].reset();
        servers[i] = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("n" + i))
                .setGroup(group)
                .setProperties(properties(config, i))
                .setStateMachine(new Machine(counters[i]))
                .setOption(restart ? RaftStorage.StartupOption.RECOVER : RaftStorage.StartupOption.FORMAT)
                .build();
        servers[i].start();
    }

    private static Path storageDir(Config config, int member) {
        return config.dir(member).resolve("ratis");
    }

    private static RaftProperties properties(Config config, int member) {
        RaftProperties p = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(p, List.of(storageDir(config, member).toFile()));
        GrpcConfigKeys.Server.setPort(p, config.port(member));
        GrpcConfigKeys.Server.setHost(p, "127.0.0.1");
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(p, !config.durable());
        tune(p);
        long electionMs = config.electionMs();
        if (electionMs > 0) {
            RaftServerConfigKeys.Rpc.setTimeoutMin(p, TimeDuration.valueOf(electionMs, TimeUnit.MILLISECONDS));
            RaftServerConfigKeys.Rpc.setTimeoutMax(p, TimeDuration.valueOf(electionMs * 2, TimeUnit.MILLISECONDS));
        }
        return p;
    }

    /** Favors large batches. None of these settings affects the durability of entries or the election timeouts. */
    private static void tune(RaftProperties p) {
        // Sends whatever has accumulated as soon as the follower responds, instead of many small requests.
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(p, 1);
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(p, TimeDuration.ZERO);
        // By default, Ratis syncs at least every 128 entries and logs an extra entry when the commit index advances.
        RaftServerConfigKeys.Log.setForceSyncNum(p, RaftServerConfigKeys.Log.QUEUE_ELEMENT_LIMIT_DEFAULT);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        RaftServerConfigKeys.Write.setElementLimit(p, MAX_PENDING);
    }

    private void stopMember(int i) throws Exception {
        servers[i].close();
        servers[i] = null;
    }

    @Override
    public int leader() {
        try {
            for (int i = 0; i < servers.length; i++) {
                RaftServer s = servers[i];
                if (s != null && s.getDivision(GROUP).getInfo().isLeaderReady()) {
                    return i;
                }
            }
        } catch (Exception e) {
            // not started yet
        }
        return -1;
    }

    @Override
    public CompletableFuture<?> append(byte[] payload) {
        int l = current;
        if (l < 0 || servers[l] == null) {
            l = current = leader();
            if (l < 0) {
                return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
            }
        }
        RaftClientRequest request = request(client, ++callId, RaftPeerId.valueOf("n" + l), GROUP, payload);
        return submit(servers[l], request, stream).thenAccept(this::check);
    }

    private static RaftClientRequest request(
            ClientId client, long callId, RaftPeerId server, RaftGroupId group, byte[] payload) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(payload);
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server)
                .setGroupId(group)
                .setCallId(callId)
                .setMessage(Message.valueOf(bytes))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    /** Queues a request for the stream's thread. */
    private static CompletableFuture<RaftClientReply> submit(
            RaftServer server, RaftClientRequest request, Executor stream) {
        return CompletableFuture.completedFuture(request).thenComposeAsync(queued -> submit(server, queued), stream);
    }

    /** Submits to the group's division directly, which saves the server's blocking hand-off to its thread pool. */
    private static CompletableFuture<RaftClientReply> submit(RaftServer server, RaftClientRequest request) {
        try {
            RaftServer.Division division = server.getDivision(request.getRaftGroupId());
            return ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void check(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            current = -1;
        }
        requireSuccess(reply);
    }

    private static void requireSuccess(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new IllegalStateException(String.valueOf(reply.getException()));
        }
    }

    @Override
    public Counter counter(int member) {
        return counters[member];
    }

    @Override
    public void stopAll() throws Exception {
        stream.shutdownNow();
        for (int i = 0; i < servers.length; i++) {
            if (servers[i] != null) {
                stopMember(i);
            }
        }
    }

    private static final class Machine extends BaseStateMachine {
        private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);
        private final Counter counter;

        Machine(Counter counter) {
            this.counter = counter;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext trx) {
            var entry = trx.getLogEntry();
            ByteBuffer data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
            counter.apply(data);
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return DONE;
        }
    }
}
