package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.CliContext;
import dev.pando.core.entry.Proposal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TailCommandTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @Test
    void payloadsArePrintedByteForByte() {
        byte[] input = {'a', '\n', '\n', (byte) 0xff, 0, '\r', '\n', 'z', '\n'};
        assertThat(cli.in(input).run("append", "--via", "h:1")).isZero();

        assertThat(cli.run("tail", "--via", "h:1")).isZero();

        assertThat(cli.outBytes()).isEqualTo(input);
    }

    @Test
    void jsonShowsEveryEntryKindAndEncodesBinaryPayloadsAsBase64() {
        cluster.add(Proposal.data("grün \"quoted\"\n".getBytes(UTF_8)));
        cluster.add(Proposal.data(new byte[] {(byte) 0xc3, 0x28}));
        cluster.add(Proposal.data(new byte[0]));
        cluster.openSession();

        assertThat(cli.run("tail", "--via", "h:1", "--json", "--from", "2")).isZero();

        assertThat(cli.out()).isEqualTo("""
                        {"index":2,"term":1,"kind":"noop","payload":""}
                        {"index":3,"term":1,"kind":"data","payload":"grün \\"quoted\\"\\n"}
                        {"index":4,"term":1,"kind":"data","payloadBase64":"wyg="}
                        {"index":5,"term":1,"kind":"data","payload":""}
                        {"index":6,"term":1,"kind":"session","payload":""}
                        """);
    }

    @Test
    void jsonOnATerminalKeepsItsValueWithoutControlCharacters() {
        cluster.add(Proposal.data("\u009b\u202e".getBytes(UTF_8)));

        assertThat(cli.run("tail", "--via", "h:1", "--json", "--from", "3")).isZero();
        String piped = cli.out();
        assertThat(cli.onTerminal().run("tail", "--via", "h:1", "--json", "--from", "3"))
                .isZero();

        assertThat(piped).endsWith("\"payload\":\"\u009b\u202e\"}\n");
        assertThat(cli.out()).isEqualTo(piped.replace("\u009b\u202e", "\\u009b\\u202e"));
    }

    @Test
    void fromAheadOfTheLogPrintsNothing() {
        assertThat(cli.run("tail", "--via", "h:1", "--from", "99")).isZero();

        assertThat(cli.out()).isEmpty();
    }

    @Test
    void fromZeroMeansFromTheStart() {
        cluster.add(Proposal.data("first".getBytes(UTF_8)));

        assertThat(cli.run("tail", "--via", "h:1", "--from", "0")).isZero();

        assertThat(cli.out()).isEqualTo("first\n");
    }

    /** The entries a to d are at the indexes 3, 404, 805 and 1206, with internal entries between and after them. */
    @ParameterizedTest
    @CsvSource({
        "-n 0, ''",
        "-n 1, d",
        "-n3, bcd",
        "--lines=4, abcd",
        "-n 1M, abcd",
        "-n 9223372036854775807, abcd",
        "-n -2, cd",
        "-n +2, bcd",
        "-n +0, abcd",
        "-n 3 --from 405, cd",
        "-n 3 --from 5000, ''"
    })
    void linesCountsOnlyTheApplicationsEntries(String options, String expected) {
        for (char payload = 'a'; payload <= 'd'; payload++) {
            cluster.add(Proposal.data(new byte[] {(byte) payload}));
            for (int i = 0; i < 400; i++) {
                cluster.openSession();
            }
        }

        assertThat(cli.run(("tail --via h:1 " + options).split(" ")))
                .as(cli.err())
                .isZero();
        assertThat(cli.out().lines())
                .containsExactlyElementsOf(
                        expected.chars().mapToObj(Character::toString).toList());
        assertThat(cli.run(("tail --via h:1 --json " + options).split(" "))).isZero();
        assertThat(cli.out()).hasLineCount(expected.length());
    }

    @Test
    void followWithZeroLinesPrintsOnlyNewEntries() {
        cluster.add(Proposal.data("old".getBytes(UTF_8)));
        ByteArrayOutputStream seen = new ByteArrayOutputStream();
        PrintStream reader = new PrintStream(seen, false, UTF_8) {
            @Override
            public boolean checkError() {
                if (seen.size() == 0) {
                    cluster.add(Proposal.data("new".getBytes(UTF_8)));
                }
                return seen.size() > 0;
            }
        };
        CliContext environment = new CliContext(cluster, InputStream.nullInputStream(), reader, reader, false);

        assertThat(Main.execute(environment, "tail", "--via", "h:1", "-f", "-n", "0"))
                .isZero();

        assertThat(seen.toString(UTF_8)).isEqualTo("new\n");
    }

    @Test
    void followPrintsNewEntriesUntilOutputIsClosed() {
        cluster.add(Proposal.data("early".getBytes(UTF_8)));
        ClosingPipe reader = new ClosingPipe();
        CliContext environment = new CliContext(
                cluster, new java.io.ByteArrayInputStream(new byte[0]), reader, new PrintStream(reader), false);

        assertThat(Main.execute(environment, "tail", "--via", "h:1", "--follow"))
                .isZero();

        assertThat(reader.seen.toString(UTF_8)).isEqualTo("early\nlate\n");
    }

    /** Appends "late" after receiving "early", and then acts as a closed pipe. */
    private final class ClosingPipe extends PrintStream {
        private final ByteArrayOutputStream seen = new ByteArrayOutputStream();

        ClosingPipe() {
            super(OutputStream.nullOutputStream(), false, UTF_8);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            seen.write(bytes, offset, length);
        }

        @Override
        public void write(int b) {
            seen.write(b);
        }

        @Override
        public boolean checkError() {
            if (seen.toString(UTF_8).equals("early\n")) {
                cluster.add(Proposal.data("late".getBytes(UTF_8)));
                return false;
            }
            return true;
        }
    }
}
