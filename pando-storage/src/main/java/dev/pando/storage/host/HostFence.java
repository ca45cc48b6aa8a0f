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
    /** The names of the constants are stored. */
    public enum Kind {
        /** Another host was found running with this host's id. */
        COPY,
        /** This host's fleet was rebuilt from a data directory at a new address, which may be a copy. */
        DISPUTED,
        /** This host's fleet was rebuilt from a copy, and the copied host was found running in the original fleet. */
        REBUILT_COPY,
        /** The record is corrupt, or was written on a full disk. */
        UNREADABLE
    }

    /** Returns whether the replica of the metadata group stops too, because another host may run the same member. */
    public boolean stopsMetadata() {
        return kind == Kind.COPY || kind == Kind.UNREADABLE;
    }

    /** Returns why the host at an address runs no replicas, and what to do. */
    public String explain(String address) {
        String unfence = "pando groups unfence " + address + " --via " + address;
        String reason =
                switch (kind) {
                    case COPY ->
                        "its data directory is a copy of the one that host " + otherHost + " runs on."
                                + " Restart it with an empty directory. If the other host is permanently gone, run: "
                                + unfence;
                    case DISPUTED ->
                        "host " + otherHost + " has rebuilt its fleet from a data directory at a new address."
                                + " If that was a rehearsal on a copy, start the original hosts, and this host resumes."
                                + " If it was a real recovery, run: pando groups merge " + address + " --via "
                                + otherHost;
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
