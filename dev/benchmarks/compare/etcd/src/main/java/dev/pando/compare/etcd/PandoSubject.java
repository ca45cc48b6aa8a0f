package dev.pando.compare.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Consistency;
import dev.pando.PandoClient;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Pando as a system under test. Each member is a {@code pando run} process.
 *
 * @param home the directory of the Pando installation
 * @param recipeFlags the flags that make a member serve the map and, if they are measured, the locks
 */
record PandoSubject(String name, String home, String javaHome, List<String> recipeFlags) implements Subject {
    /** Returns a subject whose name ends with Java's major version, such as {@code pando-25}. */
    static PandoSubject of(String prefix, String home, String javaHome, List<String> recipeFlags) throws IOException {
        String release = Files.readString(Path.of(javaHome, "release"));
        String major = release.replaceFirst("(?s).*JAVA_VERSION=\"(\\d+).*", "$1");
        return new PandoSubject(prefix + "-" + major, home, javaHome, recipeFlags);
    }

    @Override
    public List<String> command(Cluster cluster, int member, Path data) {
        List<String> command = new ArrayList<>(List.of("env", "JAVA_HOME=" + javaHome));
        command.addAll(List.of(home + "/bin/pando", "run", "--data=" + data));
        command.addAll(List.of("--listen=" + cluster.peer(member), "--http=" + cluster.http(member)));
        command.add("--peers=" + String.join(",", cluster.peer(0), cluster.peer(1), cluster.peer(2)));
        command.addAll(recipeFlags);
        return command;
    }

    @Override
    public Request put() {
        return new Request("PUT", "/map/0000", "v".repeat(VALUE_BYTES));
    }

    @Override
    public int leader(Cluster cluster) throws IOException {
        JsonNode status = cluster.send(0, new Request("GET", "/status", ""));
        // spareVoters is how many voters may fail. In a cluster of three, it is 1 only if all are working voters.
        boolean hasThreeVoters = status.path("spareVoters").asInt() == 1;
        for (JsonNode member : status.path("members")) {
            if (hasThreeVoters && member.path("role").asText().equals("leader")) {
                return cluster.addresses.indexOf(member.path("address").asText());
            }
        }
        return -1;
    }

    @Override
    public Connection connect(Cluster cluster, int member) {
        PandoClient client = PandoClient.connect(cluster.peer(member));
        cluster.onClose.add(client::close);
        ReplicatedMap map = ReplicatedMap.of(client, "map");
        ReplicatedLock locks = ReplicatedLock.of(client, "locks");
        return new Connection(
                map::putAsync,
                key -> map.getAsync(key, Consistency.LINEARIZABLE)
                        .thenApply(value -> value.orElseThrow().bytes()),
                contender -> () -> locks.acquireAsync("lock", "contender" + contender, LEASE, LEASE)
                        .thenApply(held -> new Hold(held.orElseThrow().token(), held.orElseThrow()::closeAsync)));
    }
}
