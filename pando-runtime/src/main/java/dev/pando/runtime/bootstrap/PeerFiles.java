package dev.pando.runtime.bootstrap;

import dev.pando.StartException;
import dev.pando.backup.InitialData.Content;
import dev.pando.backup.UsedFiles;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the {@linkplain InitialFile files} from which empty peers mean to start their cluster. A peer appends its
 * file's fingerprint to the description of its {@link BootstrapPlan}. The fingerprint is not part of the plan, because
 * a peer that does not bootstrap may lack the file. Used on the loop of {@link PeerDiscovery}, except for {@link
 * #describe}.
 */
final class PeerFiles {
    private static final String PREFIX = " | the file ";
    private static final String USED = " (used)";

    private final @Nullable InitialFile own;

    /** What each peer has last stated after {@link #PREFIX}. */
    private final SortedMap<String, String> stated = new TreeMap<>();

    PeerFiles(@Nullable InitialFile own) {
        this.own = own;
    }

    /** Returns the text to append to the plan's description. */
    static String describe(@Nullable InitialFile file) {
        if (file == null || file.content() == null) {
            return "";
        }
        return PREFIX + file.content().fingerprint() + (file.isUsed() ? USED : "");
    }

    /** Returns a peer's response without the text of {@link #describe}. */
    static String planIn(String response) {
        int at = response.indexOf(PREFIX);
        return at < 0 ? response : response.substring(0, at);
    }

    void responded(String peer, String response) {
        int at = response.indexOf(PREFIX);
        if (at < 0) {
            stated.remove(peer);
        } else {
            stated.put(peer, response.substring(at + PREFIX.length()));
        }
    }

    /** Returns why the empty peers must not bootstrap from their files; null if they may. */
    @Nullable StartException refusal() {
        if (own == null) {
            return null;
        }
        if (own.isUsed()) {
            return UsedFiles.refusal(own.path(), "");
        }
        Content content = own.content();
        for (Map.Entry<String, String> peer : stated.entrySet()) {
            if (peer.getValue().endsWith(USED)) {
                return UsedFiles.refusal(own.path(), " on the peer " + peer.getKey());
            }
            if (content != null && !content.fingerprint().equals(peer.getValue())) {
                return new StartException("No cluster was created, because " + own.path() + " holds other data than"
                        + " the file of the peer " + peer.getKey() + ". Copy the right file to all peers, and"
                        + " restart them.");
            }
        }
        return null;
    }
}
