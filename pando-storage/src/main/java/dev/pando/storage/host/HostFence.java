package dev.pando.storage.host;

import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * The reason why a host is <i>fenced</i>: it keeps its replicas' files, but does not run them. If a data directory and
 * its copy both ran, one member could vote twice, or one group could have two histories. {@link Fences} stores this
 * record.
 *
 * @param otherHost the address of the host that gave the evidence
 * @param originals for {@link Kind#DISPUTED}, the ids of the hosts whose directories may have been copied
 */
public record HostFence(Kind kind, String otherHost, List<MemberId> originals) {
    /** The fence of a directory that is being turned into a clone. */
    public static final HostFence UNFINISHED_CLONE = new HostFence(Kind.UNREADABLE, "clone", List.of());

    /** The names of the constants are stored. */
    public enum Kind {
        /** Another host was found running with this host's id. */
        COPY,
        /** This host's fleet was rebuilt from a data directory at a new address, which may be a copy. */
        DISPUTED,
        /** A host of version 0.4 has marked this host's fleet as rebuilt from a copy whose original was running. */
        REBUILT_COPY,
        /** The record is corrupt, or was written on a full disk. */
        UNREADABLE
    }

    public boolean isCopy() {
        return kind == Kind.COPY;
    }

    /** Returns whether the replica of the metadata group stops too, because another host may run the same member. */
    public boolean stopsMetadata() {
        return kind == Kind.COPY || kind == Kind.UNREADABLE;
    }

    /** Returns why the host at an address runs no replicas, and what to do. */
    public String explain(String address) {
        if (equals(UNFINISHED_CLONE)) {
            return "Host " + address + " is fenced, because `pando recover --clone` was interrupted."
                    + " Stop the host, and run that command again.";
        }
        String unfence = "pando groups unfence " + address + " --via " + address;
        String reason = switch (kind) {
            case COPY ->
                "host " + otherHost + " has taken its place, with another copy of the same data directory."
                        + " Stop this host, and set its directory aside. If the other host is permanently"
                        + " gone, run: " + unfence;
            case DISPUTED ->
                "host " + otherHost + " has rebuilt its fleet from a data directory at a new address."
                        + " If that was a rehearsal on a copy, start the original hosts, and this host resumes."
                        + " If it was a real recovery, run: pando groups give-up-old --via " + otherHost;
            case REBUILT_COPY ->
                "its fleet was rebuilt from a copy, and the original fleet is running."
                        + " Its data is kept. If the original fleet is permanently gone, run: " + unfence;
            case UNREADABLE ->
                "its directory has an unreadable record of a fence."
                        + " Make sure that the directory is no copy and that its disk has space, then run: "
                        + unfence;
        };
        return "Host " + address + " is fenced, because " + reason;
    }
}
