package dev.pando.sqlite.simulation;

import dev.pando.service.Agenda;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import dev.pando.service.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The ledger's rows in tables. Each new line also overwrites one row, to which the later release has added a field.
 * That release checks that the first one has kept the field. The two releases also differ in their {@link LineIndexes}.
 *
 * @param onProblem receives what is wrong
 */
record TableLines(ReadTransaction tx, boolean isFirstRelease, Consumer<String> onProblem) implements Lines {
    static final Table<Instant, Boolean> DUE = Table.of("due", Instant.class, Boolean.class);

    private static final Table<Long, Line> LINES = LineIndexes.LINES;
    private static final Table<Boolean, String> PADDING = Table.of("padding", Boolean.class, String.class);
    private static final Table<Boolean, Head> HEAD = Table.of("head", Boolean.class, Head.class);
    private static final Table<Boolean, LaterHead> LATER_HEAD = Table.of("head", Boolean.class, LaterHead.class);

    record Head(long position) {}

    /** @param lastOfLaterRelease the position of the last line that the later release has added */
    record LaterHead(long position, Optional<Long> lastOfLaterRelease) {}

    static Tables declared(boolean isFirstRelease) {
        Tables tables = Tables.onHeap(LINES, DUE, PADDING, isFirstRelease ? HEAD : LATER_HEAD);
        return LineIndexes.of(isFirstRelease).addTo(tables);
    }

    @Override
    public Optional<Agenda> agenda() {
        return Optional.of((Transaction) tx);
    }

    @Override
    public Line last() {
        if (!(tx instanceof Transaction)) {
            all(); // most queries ask for the last line, and they also run on members that do not lead
        }
        return tx.scan(LINES).descending().first().map(Map.Entry::getValue).orElse(Line.START);
    }

    @Override
    public List<Line> all() {
        List<Line> lines = tx.scan(LINES).values();
        LineIndexes.of(isFirstRelease).check(tx, lines, onProblem);
        return lines;
    }

    @Override
    public void add(Line line, int paddingBytes) {
        Transaction writer = (Transaction) tx;
        if (line.position() % 8 == 0) {
            all();
        }
        if (isFirstRelease) {
            writer.put(HEAD, true, new Head(line.position()));
        } else {
            checkAddedField();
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
