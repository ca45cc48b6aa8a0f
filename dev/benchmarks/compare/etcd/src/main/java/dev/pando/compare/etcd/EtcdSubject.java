package dev.pando.compare.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.MoreExecutors;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The etcd on the PATH, with its JSON gateway and jetcd. */
record EtcdSubject(String name) implements Subject {
    @Override
    public List<String> command(Cluster cluster, int member, Path data) {
        return List.of(
                "etcd",
                "--name=m" + member,
                "--data-dir=" + data,
                "--listen-peer-urls=http://" + cluster.peer(member),
                "--initial-advertise-peer-urls=http://" + cluster.peer(member),
                "--listen-client-urls=http://" + cluster.http(member),
                "--advertise-client-urls=http://" + cluster.http(member),
                "--initial-cluster=m0=http://%s,m1=http://%s,m2=http://%s"
                        .formatted(cluster.peer(0), cluster.peer(1), cluster.peer(2)));
    }

    @Override
    public Request put() {
        String value = Base64.getEncoder().encodeToString(new byte[VALUE_BYTES]);
        return new Request("POST", "/v3/kv/put", "{\"key\":\"0000\",\"value\":\"" + value + "\"}");
    }

    @Override
    public int leader(Cluster cluster) throws IOException {
        int leader = -1;
        for (int member = 0; member < Cluster.MEMBERS; member++) {
            JsonNode status = cluster.send(member, new Request("POST", "/v3/maintenance/status", "{}"));
            if (status.at("/header/member_id").equals(status.get("leader"))) {
                leader = member;
            }
        }
        return leader;
    }

    @Override
    public Connection connect(Cluster cluster, int member) {
        // The default thread pool costs a hand-off per call. No callback here blocks.
        Client client = Client.builder()
                .endpoints("http://" + cluster.http(member))
                .executorService(MoreExecutors.newDirectExecutorService())
                .build();
        cluster.onClose.add(client::close);
        var kv = client.getKVClient();
        return new Connection(
                (key, value) -> kv.put(ByteSequence.from(key, UTF_8), ByteSequence.from(value)),
                key -> kv.get(ByteSequence.from(key, UTF_8))
                        .thenApply(
                                response -> response.getKvs().get(0).getValue().getBytes()),
                number -> contender(client));
    }

    /** Each contender needs its own lease, because etcd treats callers that share one as a single holder. */
    private static Supplier<CompletableFuture<Hold>> contender(Client client) {
        var grant = client.getLeaseClient().grant(LEASE.toSeconds(), 1, TimeUnit.MINUTES);
        long lease = grant.join().getID();
        var locks = client.getLockClient();
        return () -> locks.lock(ByteSequence.from("lock", UTF_8), lease)
                .thenApply(held -> new Hold(held.getHeader().getRevision(), () -> locks.unlock(held.getKey())));
    }
}
