package dev.pando.sqlite.simulation;

import dev.pando.service.Agenda;
import dev.pando.service.Index;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The ledger's rows in tables. Each new line also overwrites one row, to which the later release has added a field.
 * That release checks that the first one has kept the field.
 *
 * @param onProblem receives what is wrong
 */
record TableLines(ReadTransaction tx, boolean isFirstRelease, Consumer<String> onProblem) implements Lines {
    static final Table<Instant, Boolean> DUE = Table.of("due", Instant.class, Boolean.class);

    private static final Table<Long, Line> LINES = Table.of("lines", Long.class, Line.class);
    private static final Index<Long, Line> BY_NONCE = LINES.index("by-nonce", Long.class, Line::nonce);
    private static final Table<Boolean, String> PADDING = Table.of("padding", Boolean.class, String.class);
    private static final Table<Boolean, Head> HEAD = Table.of("head", Boolean.class, Head.class);
    private static final Table<Boolean, LaterHead> LATER_HEAD = Table.of("head", Boolean.class, LaterHead.class);

    record Head(long position) {}

    /** @param lastOfLaterRelease the position of the last line that the later release has added */
    record LaterHead(long position, Optional<Long> lastOfLaterRelease) {}

    static Tables declared(boolean isFirstRelease) {
        return isFirstRelease
                ? Tables.onHeap(LINES, DUE, PADDING, HEAD)
                : Tables.onHeap(LINES, DUE, PADDING, LATER_HEAD).indexes(BY_NONCE);
    }

    @Override
    public Optional<Agenda> agenda() {
        return Optional.of((Transaction) tx);
    }

    @Override
    public Line last() {
        return tx.scan(LINES).descending().first().map(Map.Entry::getValue).orElse(Line.START);
    }

    @Override
    public List<Line> all() {
        List<Line> lines = tx.scan(LINES).values();
        if (!isFirstRelease
                && !tx.scan(BY_NONCE)
                        .values()
                        .equals(lines.stream()
                                .sorted(Comparator.comparing(Line::nonce))
                                .toList())) {
            onProblem.accept("the index differs from the table");
        }
        return lines;
    }

    @Override
    public void add(Line line, int paddingBytes) {
        Transaction writer = (Transaction) tx;
        if (isFirstRelease) {
            writer.put(HEAD, true, new Head(line.position()));
        } else {
            checkAddedField();
            if (line.position() % 8 == 0) {
                all();
            }
            writer.put(LATER_HEAD, true, new LaterHead(line.position(), Optional.of(line.position())));
        }
        if (line.dueMs() != 0) {
            writer.put(DUE, Instant.ofEpochMilli(line.dueMs()), true);
        }
        writer.put(LINES, line.position(), line);
        writer.put(PADDING, true, "x".repeat(paddingBytes));
    }

    /** The nonces of the later release are even. */
    private void checkAddedField() {
        Optional<Long> expected = tx.scan(LINES).descending().stream()
                .filter(row -> row.getValue().nonce() % 2 == 0)
                .map(Map.Entry::getKey)
                .findFirst();
        Optional<Long> stored = tx.get(LATER_HEAD, true).flatMap(LaterHead::lastOfLaterRelease);
        if (!stored.equals(expected)) {
            onProblem.accept("the added field is " + stored + " instead of " + expected);
        }
    }
}
