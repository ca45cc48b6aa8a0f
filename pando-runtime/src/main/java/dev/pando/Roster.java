package dev.pando;

import java.util.List;
import java.util.stream.Stream;

/**
 * The membership of a cluster (a configuration, in Raft's terms). Each member appears once.
 *
 * <p>While several voters change at once (joint consensus), {@code voters} lists both the old and the new voters,
 * because decisions need a majority of the old <em>and</em> of the new ones until the change completes. Members that
 * are being removed or demoted to read replicas are listed as voters until then.
 *
 * @param index the index of the entry that defines this membership, or 0 if a joining member has not received one yet
 * @param voters the members whose majority elects leaders and commits entries
 * @param learners the members that receive the log and are not voters yet
 * @param replicas the read replicas, which receive the log and remain non-voting
 * @apiNote Application API.
 */
public record Roster(long index, List<Peer> voters, List<Peer> learners, List<Peer> replicas) {
    public Roster {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        replicas = List.copyOf(replicas);
    }

    /**
     * Returns the {@linkplain RaftOptions#witness witnesses}. Each is also in the list for its role, normally
     * {@link #voters}.
     */
    public List<Peer> witnesses() {
        return Stream.of(voters, learners, replicas)
                .flatMap(List::stream)
                .filter(Peer::isWitness)
                .toList();
    }
}
