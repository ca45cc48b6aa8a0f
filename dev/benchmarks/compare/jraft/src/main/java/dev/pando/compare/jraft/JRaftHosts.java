package dev.pando.compare.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import dev.pando.compare.Counter;
import dev.pando.compare.Hosts;
import dev.pando.compare.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.rocksdb.ColumnFamilyOptions;

/**
 * A node per group and host. A host's nodes share an RPC server, as in RheaKV, and all nodes share their timers.
 * Election priorities place the leaders.
 */
final class JRaftHosts implements Hosts {
    /** Each group sends its own heartbeats, so they are made rare: one per 2.5 s, as for Ratis. */
    private static final int ELECTION_MS = 10_000;

    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 4;

    /** Also the interval at which a thread of each node looks for pending reads. */
    private static final int MAX_ELECTION_DELAY_MS = 4000;

    private static final int LEADER_PRIORITY = 100;
    private static final int FOLLOWER_PRIORITY = 1;
    private static final int MIN_QUEUE_SLOTS = 1024;

    /** The size of one host's RocksDB write buffers together. Each has a Bloom filter of an eighth of its size. */
    private static final long WRITE_BUFFER_BYTES_PER_HOST = 2L << 30;

    // All nodes share a pool that rejects tasks once 64 threads are busy, and their appends then never complete.
    // SOFAJRaft reads the limit when its classes load, so this block comes first.
    static {
        System.setProperty("jraft.closure.threadpool.size.max", "4096");
    }

    /** SOFAJRaft accepts one registration per process, and copies it for each new log. */
    private static final ColumnFamilyOptions LOG_OPTIONS = StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions();

    private static final long DEFAULT_WRITE_BUFFER_BYTES = LOG_OPTIONS.writeBufferSize();

    static {
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, LOG_OPTIONS);
    }

    private final List<RpcServer> servers = new ArrayList<>();
    private final Queue<RaftGroupService> services = new ConcurrentLinkedQueue<>();
    private Peer.Config config;
    private int groups;

    private record JRaftReplica(Node node, JRaftPeer.Machine machine) implements Replica {
        @Override
        public boolean isLeader() {
            return machine.isLeading();
        }

        @Override
        public CompletableFuture<?> append(byte[] payload) {
            return JRaftPeer.apply(node, payload);
        }
    }

    @Override
    public void start(Peer.Config wanted, int count) {
        config = wanted;
        groups = count;
        LOG_OPTIONS.setWriteBufferSize(Math.min(DEFAULT_WRITE_BUFFER_BYTES, WRITE_BUFFER_BYTES_PER_HOST / groups));
        for (int host = 0; host < config.members(); host++) {
            RpcServer server = JRaftPeer.server(0, new NodeOptions());
            server.init(null);
            servers.add(server);
        }
    }

    @Override
    public List<Replica> addGroup(int group, int leader, List<Counter> counters) throws IOException {
        String name = "group-" + group;
        List<PeerId> peers = new ArrayList<>();
        for (int host = 0; host < servers.size(); host++) {
            int priority = host == leader ? LEADER_PRIORITY : FOLLOWER_PRIORITY;
            peers.add(new PeerId("127.0.0.1", servers.get(host).boundPort(), 0, priority));
        }
        List<Replica> replicas = new ArrayList<>();
        for (int host = 0; host < servers.size(); host++) {
            Path dir = Files.createDirectories(config.dir(host).resolve(name));
            JRaftPeer.Machine machine = new JRaftPeer.Machine(counters.get(host));
            NodeOptions options = JRaftPeer.options(config, dir, new Configuration(peers), machine);
            options.setElectionPriority(peers.get(host).getPriority());
            tune(options);
            RaftGroupService service = new RaftGroupService(name, peers.get(host), options, servers.get(host), true);
            replicas.add(new JRaftReplica(service.start(false), machine));
            services.add(service);
        }
        return replicas;
    }

    private void tune(NodeOptions options) {
        RaftOptions raft = options.getRaftOptions();
        if (config.electionMs() == 0) {
            options.setElectionTimeoutMs(ELECTION_MS);
            raft.setElectionHeartbeatFactor(HEARTBEATS_PER_ELECTION_TIMEOUT);
            raft.setMaxElectionDelayMs(MAX_ELECTION_DELAY_MS);
        }
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        raft.setOpenStatistics(false);
        // Each node fills four ring buffers of this size with objects when it starts.
        int slots = Integer.highestOneBit(raft.getDisruptorBufferSize() / groups);
        raft.setDisruptorBufferSize(Math.max(MIN_QUEUE_SLOTS, slots));
    }

    @Override
    public void stopAll() throws InterruptedException {
        services.forEach(RaftGroupService::shutdown);
        for (RaftGroupService service : services) {
            service.join();
        }
        servers.forEach(RpcServer::shutdown);
    }
}
