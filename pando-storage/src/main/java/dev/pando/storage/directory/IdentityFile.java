package dev.pando.storage.directory;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.StorageException;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.ancestry.Quarantine;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.UnknownFormatException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the file that holds a member's {@link Identity}, as {@link ChecksummedText}. */
final class IdentityFile {
    private static final int FORMAT = 1;
    private static final String TITLE = "pando-identity ";

    /** The format of a member in quarantine. Older versions reject it as unknown, and would ignore a mere line. */
    private static final int QUARANTINE_FORMAT = 2;

    /** Ends the format of a member with a custom log store. Versions without custom stores reject it as unknown. */
    private static final String CUSTOM_LOG = "-custom-log";

    private static final List<String> FORMATS =
            List.of("" + FORMAT, FORMAT + CUSTOM_LOG, "" + QUARANTINE_FORMAT, QUARANTINE_FORMAT + CUSTOM_LOG);

    private static final String QUARANTINE = "quarantine";

    private static final String REPLICA = "replica";

    /** Older versions reject this role, so they never run a witness's data as a full member. */
    private static final String WITNESS = "witness";

    /** A line that older versions ignore, so for them the member is simply removed. */
    private static final String MAY_REJOIN = "rejoin allowed";

    // Older versions ignore these lines too.
    private static final String LONE_SEED = "seed alone";
    private static final String ENTRY_LIMIT = "max-entry";
    private static final String ELECTION_TIMEOUT = "election-timeout";
    private static final String DIVERGED = "diverged";
    private static final String ALARM = "alarm";
    private static final String PREDECESSOR = "predecessor";
    private static final String FORMER_ADDRESS = "recovered-at";
    private static final String LOST = "lost";
    private static final String ORIGINAL = "original";
    private static final String WATCHED = "watch";
    private static final String UNCHECKED = "unchecked";
    private static final String DISPLACED_BY = "displaced-by";

    /** The state of a member that has diverged, and had no disk space for the details. Older versions reject it. */
    private static final String DIVERGED_STATE = "state DIVERGED";

    private IdentityFile() {}

    /** Returns a file with which no member starts. It is shorter than any other identity file of the member. */
    static byte[] encodeAsDiverged(Identity identity, boolean hasCustomLog) {
        return ChecksummedText.encode(header(identity, hasCustomLog) + DIVERGED_STATE + "\n");
    }

    private static String header(Identity identity, boolean hasCustomLog) {
        int number = identity.isQuarantined() ? QUARANTINE_FORMAT : FORMAT;
        String format = number + (hasCustomLog ? CUSTOM_LOG : "");
        return TITLE + format + "\nmember " + identity.member() + "\ncluster " + identity.cluster() + "\n";
    }

    /** Returns whether an identity file, intact or not, is that of a member with a custom log store. */
    static boolean hasCustomLog(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.startsWith(TITLE + FORMAT + CUSTOM_LOG + "\n")
                || text.startsWith(TITLE + QUARANTINE_FORMAT + CUSTOM_LOG + "\n");
    }

    static byte[] encode(Identity identity) {
        return encode(identity, false);
    }

    static byte[] encode(Identity identity, boolean hasCustomLog) {
        StringBuilder text = new StringBuilder(header(identity, hasCustomLog));
        text.append("state ").append(identity.state()).append('\n');
        text.append("advertised ").append(identity.advertised()).append('\n');
        Admission admission = identity.admission();
        for (String address : admission.via()) {
            text.append("via ").append(address).append('\n');
        }
        if (admission.isReplica()) {
            text.append("as ").append(REPLICA).append('\n');
        } else if (admission.isWitness()) {
            text.append("as ").append(WITNESS).append('\n');
        }
        if (admission.replaced() != null) {
            text.append("replaces ").append(admission.replaced()).append('\n');
        }
        if (identity.mayRejoin()) {
            text.append(MAY_REJOIN).append('\n');
        }
        if (identity.isLoneSeed()) {
            text.append(LONE_SEED).append('\n');
        }
        if (identity.raisedEntryLimit() != 0) {
            text.append(ENTRY_LIMIT + " ").append(identity.raisedEntryLimit()).append('\n');
        }
        if (identity.electionTimeoutMs() != 0) {
            text.append(ELECTION_TIMEOUT + " " + identity.electionTimeoutMs() + "\n");
        }
        identity.wrongSnapshots()
                .forEach((machine, index) -> text.append(DIVERGED + " " + machine + " " + index + "\n"));
        identity.alarms().forEach(line -> text.append(ALARM + " " + line + "\n"));
        appendAncestry(text, identity.ancestry());
        if (identity.isQuarantined()) {
            text.append(QUARANTINE + " " + identity.quarantine() + "\n");
        }
        return ChecksummedText.encode(text.toString());
    }

    private static void appendAncestry(StringBuilder text, Ancestry ancestry) {
        ancestry.predecessors().forEach(cluster -> text.append(PREDECESSOR + " " + cluster + "\n"));
        if (!ancestry.formerAddress().isEmpty()) {
            text.append(FORMER_ADDRESS + " " + ancestry.formerAddress() + "\n");
        }
        ancestry.lostAddresses().forEach(address -> text.append(LOST + " " + address + "\n"));
        Descent descent = ancestry.descent();
        descent.originals().forEach((cluster, member) -> text.append(ORIGINAL + " " + cluster + " " + member + "\n"));
        descent.addresses().forEach(address -> text.append(WATCHED + " " + address + "\n"));
        if (ancestry.unchecked() != 0) {
            text.append(UNCHECKED + " " + ancestry.unchecked() + "\n");
        }
        if (ancestry.displacedBy() != null) {
            text.append(DISPLACED_BY + " " + ancestry.displacedBy() + "\n");
        }
    }

    /**
     * Decodes an identity.
     *
     * @param path the file's path, for error messages
     * @throws CorruptLogException if the file is corrupt
     * @throws StorageException if the file has a newer format, or comes from {@link #encodeAsDiverged}
     */
    static Identity decode(byte[] bytes, Path path) throws StorageException {
        ChecksummedText text = ChecksummedText.decode(bytes, TITLE);
        if (text == null) {
            throw corrupt(path, "the checksum of the identity file is wrong.");
        }
        String format = text.format();
        if (!FORMATS.contains(format)) {
            throw new UnknownFormatException(path, format, QUARANTINE_FORMAT);
        }
        if (text.lines().contains(DIVERGED_STATE)) {
            throw new StorageException(path + " belongs to a member whose state has diverged while its disk was too"
                    + " full to record the details. Nothing was changed. " + Remedies.BEYOND_REPAIR);
        }
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            throw corrupt(path, Failures.messageOf(e));
        }
    }

    private static Identity parse(ChecksummedText text) {
        String entryLimit = text.optional(ENTRY_LIMIT);
        return new Identity(
                MemberId.parse(text.required("member")),
                ClusterId.parse(text.required("cluster")),
                Identity.State.valueOf(text.required("state")),
                text.required("advertised"),
                admission(text),
                text.lines().contains(MAY_REJOIN),
                text.lines().contains(LONE_SEED),
                entryLimit == null ? 0 : Integer.parseInt(entryLimit),
                wrongSnapshots(text),
                ancestry(text),
                Integer.parseInt(Objects.requireNonNullElse(text.optional(ELECTION_TIMEOUT), "0")),
                text.values(ALARM),
                Quarantine.valueOf(Objects.requireNonNullElse(text.optional(QUARANTINE), Quarantine.NONE.name())));
    }

    private static Ancestry ancestry(ChecksummedText text) {
        String displacedBy = text.optional(DISPLACED_BY);
        return new Ancestry(
                descent(text),
                Objects.requireNonNullElse(text.optional(FORMER_ADDRESS), ""),
                text.values(LOST),
                Integer.parseInt(Objects.requireNonNullElse(text.optional(UNCHECKED), "0")),
                displacedBy == null ? null : ClusterId.parse(displacedBy));
    }

    private static Descent descent(ChecksummedText text) {
        Map<ClusterId, MemberId> originals = new LinkedHashMap<>();
        for (String value : text.values(ORIGINAL)) {
            int space = Math.max(0, value.indexOf(' '));
            originals.put(ClusterId.parse(value.substring(0, space)), MemberId.parse(value.substring(space + 1)));
        }
        return new Descent(
                text.values(PREDECESSOR).stream().map(ClusterId::parse).toList(), originals, text.values(WATCHED));
    }

    private static Map<Integer, Long> wrongSnapshots(ChecksummedText text) {
        Map<Integer, Long> wrong = new TreeMap<>();
        for (String value : text.values(DIVERGED)) {
            int space = Math.max(0, value.indexOf(' '));
            wrong.put(Integer.valueOf(value.substring(0, space)), Long.valueOf(value.substring(space + 1)));
        }
        return wrong;
    }

    private static Admission admission(ChecksummedText text) {
        String as = text.optional("as");
        if (as != null && !as.equals(REPLICA) && !as.equals(WITNESS)) {
            throw new IllegalArgumentException("the line 'as' has the unknown role '" + as + "'.");
        }
        return new Admission(text.values("via"), REPLICA.equals(as), replaced(text), WITNESS.equals(as));
    }

    private static @Nullable MemberId replaced(ChecksummedText text) {
        String replaced = text.optional("replaces");
        return replaced == null ? null : MemberId.parse(replaced);
    }

    private static CorruptLogException corrupt(Path path, @Nullable String what) {
        return new CorruptLogException(
                path, 0, 0, String.valueOf(what), "Nothing was changed. Check the disk. " + Remedies.BEYOND_REPAIR);
    }
}
