package dev.pando.archive;

import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.core.membership.ClusterId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pieces of one cluster, and what can be restored from them. Runs may overlap, because two members may upload
 * during a change of leader. Immutable.
 */
final class History {
    private static final Comparator<Piece> ORDER = Comparator.comparingLong(Piece::firstIndex)
            .thenComparingLong(Piece::lastIndex)
            .thenComparingLong(Piece::firstDateMs)
            .thenComparing(Piece::kind);

    final ClusterId cluster;
    /** In the order of their first indexes, as are the runs. */
    final List<Piece> bases;

    final List<Piece> runs;

    /**
     * A base, and the runs that continue it without a gap. Each run ends after the piece before it.
     *
     * @param pieces begins with the base
     */
    record Chain(List<Piece> pieces) {
        Piece base() {
            return pieces.getFirst();
        }

        List<Piece> runs() {
            return pieces.subList(1, pieces.size());
        }

        Piece end() {
            return pieces.getLast();
        }

        boolean has(long index) {
            return base().lastIndex() <= index && index <= end().lastIndex();
        }

        Archive.Span span() {
            return new Archive.Span(base().end(), end().end());
        }
    }

    History(ClusterId cluster, Collection<Piece> pieces) {
        this.cluster = cluster;
        this.bases = pieces.stream().filter(Piece::isBase).sorted(ORDER).toList();
        this.runs =
                pieces.stream().filter(piece -> !piece.isBase()).sorted(ORDER).toList();
    }

    /** Lists the pieces of one cluster. */
    static History of(ArchiveStore store, ClusterId cluster) throws IOException {
        return new History(cluster, piecesIn(store, cluster.toString()));
    }

    /** Lists all histories, in the order in which they begin. None of them is empty. */
    static List<History> allIn(ArchiveStore store) throws IOException {
        Map<ClusterId, List<Piece>> byCluster =
                piecesIn(store, "").stream().collect(Collectors.groupingBy(Piece::cluster));
        return byCluster.entrySet().stream()
                .map(pieces -> new History(pieces.getKey(), pieces.getValue()))
                .sorted(Comparator.comparingLong(History::firstDateMs))
                .toList();
    }

    private static List<Piece> piecesIn(ArchiveStore store, String folder) throws IOException {
        return store.list(folder).stream()
                .flatMap(item -> Piece.parse(item).stream())
                .toList();
    }

    List<Piece> pieces() {
        return Stream.concat(bases.stream(), runs.stream()).toList();
    }

    History with(Piece piece) {
        List<Piece> all = new ArrayList<>(pieces());
        all.remove(piece); // a listing may have shown it already
        all.add(piece);
        return new History(cluster, all);
    }

    History without(Collection<Piece> removed) {
        List<Piece> all = new ArrayList<>(pieces());
        all.removeAll(new HashSet<>(removed));
        return new History(cluster, all);
    }

    /** Returns the oldest base. An interrupted deletion may have left runs before it, which count only without one. */
    private Piece oldest() {
        return bases.isEmpty() ? runs.getFirst() : bases.getFirst();
    }

    /** Returns false once retention has deleted anything. */
    boolean hasItsBeginning() {
        return oldest().kind() == Piece.Kind.FIRST_BASE;
    }

    long firstIndex() {
        return oldest().firstIndex();
    }

    long firstDateMs() {
        return oldest().firstDateMs();
    }

    /** Returns the piece with the highest index, whether or not a chain reaches it. */
    Optional<Piece> newest() {
        return pieces().stream().max(Comparator.comparingLong(Piece::lastIndex));
    }

    /** Returns the last point of a history that is not empty. */
    Archive.Point end() {
        return newest().orElseThrow().end();
    }

    /** Returns the longest chains, in index order. There is a gap between any two. */
    List<Chain> chains() {
        List<Chain> chains = new ArrayList<>();
        for (Piece base : bases) {
            if (chains.isEmpty() || !chains.getLast().has(base.lastIndex())) {
                chains.add(follow(base, Long.MAX_VALUE));
            }
        }
        return chains;
    }

    /** Returns the chain of the newest base, which the next run continues. */
    Optional<Chain> current() {
        return bases.isEmpty() ? Optional.empty() : Optional.of(follow(bases.getLast(), Long.MAX_VALUE));
    }

    /** Returns the shortest chain from which an index can be restored. */
    Optional<Chain> chainTo(long index) {
        return bases.reversed().stream()
                .filter(base -> base.lastIndex() <= index)
                .findFirst()
                .map(base -> follow(base, index))
                .filter(chain -> chain.has(index));
    }

    /** Follows the runs until one has the index. Of those that continue the chain, it takes the one that ends last. */
    private Chain follow(Piece base, long index) {
        List<Piece> pieces = new ArrayList<>(List.of(base));
        int position = 0;
        while (pieces.getLast().lastIndex() < index) {
            long endIndex = pieces.getLast().lastIndex();
            Piece best = pieces.getLast();
            while (position < runs.size() && runs.get(position).firstIndex() <= endIndex + 1) {
                Piece run = runs.get(position);
                best = run.lastIndex() > best.lastIndex() ? run : best;
                position++;
            }
            if (best.lastIndex() == endIndex) {
                break;
            }
            pieces.add(best);
        }
        return new Chain(pieces);
    }

    /** Returns the last piece before an index that can be restored. */
    Optional<Piece> lastGoodBefore(long index) {
        return chains().stream()
                .flatMap(chain -> chain.pieces().stream())
                .filter(piece -> piece.lastIndex() < index)
                .max(Comparator.comparingLong(Piece::lastIndex));
    }

    /**
     * Describes the entries that keep an index from being restored. The index must not exceed the newest piece's, nor
     * be in a chain.
     */
    String describeGapBefore(long index) {
        Optional<Piece> before = lastGoodBefore(index);
        if (before.isEmpty()) {
            return "no object " + cluster + "/*.backup.gz ends at or before entry " + index;
        }
        long first = before.get().lastIndex() + 1;
        long next = pieces().stream()
                .mapToLong(Piece::firstIndex)
                .filter(each -> each >= first)
                .min()
                .orElse(index + 1);
        return String.format(
                Locale.ROOT,
                "entries %d to %d are missing, which the object %s/%019d-*.run would begin",
                first,
                Math.max(first, next - 1),
                cluster,
                first);
    }
}
