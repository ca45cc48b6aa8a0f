package dev.pando.lab.demo;

import dev.pando.lab.process.ShardReplicas;
import dev.pando.lab.process.ShardReplicas.Stored;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The result of comparing every replica of a sharded map with the acknowledged puts. A key counts once in each
 * category, however many replicas it is in.
 *
 * @param keys the number of acknowledged puts, each of a key of its own
 * @param missing the keys that a replica of their shard lacks
 * @param wrong the keys for which a replica has another value or version than was acknowledged. A put that was applied
 *     twice changes the version
 * @param invented the keys that a replica has although they were never put in its shard
 * @param replicasIdentical whether the replicas of each shard have the same keys, values and versions
 */
record KeyCheck(int keys, int missing, int wrong, int invented, boolean replicasIdentical) {

    /** @param groupOf returns the group that must hold a key */
    static KeyCheck of(Map<String, Stored> puts, UnaryOperator<String> groupOf, List<ShardReplicas> shards) {
        Map<String, Set<String>> keysByGroup =
                puts.keySet().stream().collect(Collectors.groupingBy(groupOf, Collectors.toSet()));
        Set<String> missing = new HashSet<>(puts.keySet());
        Set<String> wrong = new HashSet<>();
        Set<String> invented = new HashSet<>();
        for (ShardReplicas shard : shards) {
            Set<String> expected = keysByGroup.getOrDefault(shard.group(), Set.of());
            expected.stream()
                    .filter(key -> shard.byHost().values().stream().allMatch(replica -> replica.containsKey(key)))
                    .forEach(missing::remove);
            for (Map<String, Stored> replica : shard.byHost().values()) {
                replica.forEach((key, stored) -> {
                    if (!expected.contains(key)) {
                        invented.add(key);
                    } else if (!stored.equals(puts.get(key))) {
                        wrong.add(key);
                    }
                });
            }
        }
        boolean identical =
                shards.stream().allMatch(shard -> shard.disputedKeys().isEmpty());
        return new KeyCheck(puts.size(), missing.size(), wrong.size(), invented.size(), identical);
    }

    boolean ok() {
        return missing == 0 && wrong == 0 && invented == 0 && replicasIdentical;
    }
}
