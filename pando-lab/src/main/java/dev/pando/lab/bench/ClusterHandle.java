package dev.pando.lab.bench;

import dev.pando.Appended;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.recipes.ReplicatedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A benchmark's access to a cluster, through a member in this process or through a client.
 *
 * @param append appends to the log
 * @param map returns the map with a given name
 */
record ClusterHandle(Function<byte[], CompletableFuture<Appended>> append, Function<String, ReplicatedMap> map) {

    static ClusterHandle of(Member member) {
        return new ClusterHandle(member.log()::appendAsync, name -> ReplicatedMap.of(member, name));
    }

    static ClusterHandle of(PandoClient client) {
        return new ClusterHandle(client::appendAsync, name -> ReplicatedMap.of(client, name));
    }
}
