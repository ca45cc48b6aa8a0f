package dev.pando.archive;

import dev.pando.ArchiveStore;
import dev.pando.core.entry.LogEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads every object of a history, and finds what would fail a restore. An instance serves one check. */
final class HistoryVerifier {
    private final ArchiveStore store;
    private final History history;
    private final PieceReader reader;
    private final Map<Long, List<Piece>> byLastIndex;
    private final List<BadPieceException> bad = new ArrayList<>();
    private final Set<Piece> contradicted = new LinkedHashSet<>();

    HistoryVerifier(ArchiveStore store, History history, PieceReader reader) {
        this.store = store;
        this.history = history;
        this.reader = reader;
        this.byLastIndex = history.pieces().stream().collect(Collectors.groupingBy(Piece::lastIndex));
    }

    /** Returns a sentence for each problem. */
    List<String> run() throws IOException {
        for (Piece base : history.bases) {
            checkBase(base);
        }
        List<Piece> unread = history.runs;
        while (!unread.isEmpty()) {
            unread = checkRuns(unread);
        }
        // The leader may have deleted expired objects meanwhile.
        History current = History.of(store, history.cluster);
        long oldestIndex =
                current.bases.isEmpty() ? 0 : current.bases.getFirst().lastIndex();
        Set<Piece> listed = new HashSet<>(current.pieces());
        List<String> problems = new ArrayList<>();
        bad.stream()
                .filter(each -> listed.contains(each.piece) || each.piece.lastIndex() > oldestIndex)
                .forEach(each -> problems.add("In the archive, " + each.getMessage() + "."));
        contradicted.forEach(piece -> problems.add("The object " + piece.name()
                + " has another last entry than other objects. Two copies of the cluster have uploaded."));
        problems.addAll(holesIn(current, oldestIndex));
        return problems;
    }

    private void checkBase(Piece base) throws IOException {
        try {
            reader.readBase(base, content -> content.readToEnd(this::compare));
        } catch (BadPieceException e) {
            bad.add(e);
        }
    }

    /** Returns the runs after the first bad one. */
    private List<Piece> checkRuns(List<Piece> runs) throws IOException {
        try {
            reader.readRuns(runs, run -> run.entries().forEach(dated -> compare(dated.entry())));
            return List.of();
        } catch (BadPieceException e) {
            bad.add(e);
            return runs.subList(runs.indexOf(e.piece) + 1, runs.size());
        }
    }

    private void compare(LogEntry entry) {
        byLastIndex.getOrDefault(entry.index(), List.of()).stream()
                .filter(piece -> !piece.last().matches(entry))
                .forEach(contradicted::add);
    }

    /** A gap that compaction has caused ends at a base. A run that no chain reaches shows that an object is lost. */
    private static List<String> holesIn(History history, long oldestIndex) {
        List<History.Chain> chains = history.chains();
        if (chains.isEmpty()) {
            return List.of("The cluster " + history.cluster + " has no object *.backup.gz, which every restore needs.");
        }
        Set<String> holes = new LinkedHashSet<>();
        long describedBase = -1;
        for (Piece run : history.runs) {
            long index = run.lastIndex();
            long baseIndex = lastBaseUpTo(chains, index);
            boolean isReached = chains.stream().anyMatch(chain -> chain.has(index));
            if (index > oldestIndex && !isReached && baseIndex != describedBase) {
                describedBase = baseIndex;
                holes.add("In the archive, " + history.describeGapBefore(index) + ".");
            }
        }
        return List.copyOf(holes);
    }

    private static long lastBaseUpTo(List<History.Chain> chains, long index) {
        return chains.stream()
                .mapToLong(chain -> chain.base().lastIndex())
                .filter(baseIndex -> baseIndex <= index)
                .max()
                .orElse(0);
    }
}
