package dev.pando.core.membership;

/**
 * A member's id and address, as listed in a configuration.
 *
 * @param id the member's id
 * @param address the {@code host:port} at which other members reach it; resolved again for each connection
 * @param isWitness whether the member stores the log and snapshots without running state machines. Fixed when the
 *     member joins
 * @apiNote Application API.
 */
public record Server(MemberId id, String address, boolean isWitness) implements Comparable<Server> {

    /** Creates a full member. */
    public Server(MemberId id, String address) {
        this(id, address, false);
    }

    /** Orders by id, so that equal configurations have equal encodings. */
    @Override
    public int compareTo(Server other) {
        return id.compareTo(other.id);
    }
}
