package dev.pando.core.membership;

/**
 * One of a cluster's state machines, as a {@link Configuration} lists it.
 *
 * @param name the name under which members register it
 * @param kind what sort of state machine it is; empty if its type states none
 * @param isRetired whether it was retired. The entry then stays, so that the name is not used again
 * @hidden Internal.
 * @since 0.2
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record CatalogEntry(String name, String kind, boolean isRetired) implements Comparable<CatalogEntry> {
    /** Orders by name, so that equal configurations have equal encodings. */
    @Override
    public int compareTo(CatalogEntry other) {
        return name.compareTo(other.name);
    }
}
