package dev.pando.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EntryPrinterTest {
    @Test
    void aTimerHasANoteAndAPlainNoopHasNone() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        EntryPrinter printer = EntryPrinter.json(new PrintStream(out, true, UTF_8), new ServiceEntries(Map::of));

        printer.print(new Entry(LogEntry.encode(0, 5, 1, 0, Proposal.noop())));
        printer.print(new Entry(LogEntry.encode(0, 6, 1, 0, new Proposal(EntryKind.NOOP, 0, 0, 7, new byte[0]))));

        assertThat(out.toString(UTF_8)).isEqualTo("""
                {"index":5,"term":1,"kind":"noop","payload":""}
                {"index":6,"term":1,"kind":"noop","payload":"","note":"timer of state machine 7"}
                """);
    }
}
