package dev.pando.core.configuration;

/**
 * One of a cluster's state machines, as a {@link Configuration} lists it.
 *
 * @param name the name under which members register it
 * @param kind what sort of state machine it is; empty if its type states none
 * @param isRetired whether it was retired. The entry then stays, so that the name is not used again
 * @param version the active version, which never decreases; 0 below protocol level 4
 * @param seed the seed of the commands' random generators; 0 below protocol level 4
 */
public record CatalogEntry(String name, String kind, boolean isRetired, int version, long seed)
        implements Comparable<CatalogEntry> {

    /** Creates an entry without a version or seed. */
    public CatalogEntry(String name, String kind, boolean isRetired) {
        this(name, kind, isRetired, 0, 0);
    }
    /** Orders by name, so that equal configurations have equal encodings. */
    @Override
    public int compareTo(CatalogEntry other) {
        return name.compareTo(other.name);
    }
}
