package dev.pando.core.membership;

import java.util.List;

/**
 * An atomic membership change (§4.1 to §4.3): either all of its changes take effect or none does. Changing more than
 * one voter uses joint consensus.
 *
 * <p>The changes apply in order. A request is invalid if it names a member twice, gives two servers one address, leaves
 * no full voter, or reuses a removed id.
 *
 * @param basedOn the index of the configuration that the change is based on; the change is rejected if that is no
 *     longer the current one. 0 accepts any configuration
 * @param changes at most 1,000 changes, applied in order; a member may appear only once
 * @param isForced whether to proceed even if the responsive members would not form a quorum afterwards. All other
 *     checks still apply
 * @apiNote Application API.
 */
public record Reconfiguration(long basedOn, List<Change> changes, boolean isForced) {
    /** The maximum number of changes. */
    public static final int MAX_CHANGES = 1000;

    public Reconfiguration {
        changes = List.copyOf(changes);
        if (basedOn < 0) {
            throw new IllegalArgumentException(
                    "A configuration index must be 1 or more (or 0 for any), not " + basedOn + ".");
        }
        if (changes.size() > MAX_CHANGES) {
            throw new IllegalArgumentException(
                    "At most " + MAX_CHANGES + " members can change at once, not " + changes.size() + ".");
        }
    }

    /** Returns a reconfiguration that applies these changes to whichever configuration is current. */
    public static Reconfiguration of(Change... changes) {
        return new Reconfiguration(0, List.of(changes), false);
    }

    /** Returns a copy that is rejected unless the current configuration has this index. */
    public Reconfiguration ifCurrentIs(long index) {
        return new Reconfiguration(index, changes, isForced);
    }

    /**
     * Returns a copy that proceeds even if the responsive members would not form a quorum afterwards. Use it only when
     * the other members are known to come back.
     */
    public Reconfiguration forced() {
        return new Reconfiguration(basedOn, changes, true);
    }
}
