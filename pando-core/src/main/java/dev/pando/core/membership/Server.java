package dev.pando.core.membership;

/**
 * A member's id and address, as listed in a configuration.
 *
 * @param id the member's id
 * @param address the {@code host:port} at which other members reach it; resolved again for each connection
 * @apiNote Application API.
 * @since 0.1
 */
public record Server(MemberId id, String address) implements Comparable<Server> {

    /** Orders by id, so that equal configurations have equal encodings. */
    @Override
    public int compareTo(Server other) {
        return id.compareTo(other.id);
    }
}
