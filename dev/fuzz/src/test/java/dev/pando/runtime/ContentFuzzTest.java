package dev.pando.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.Codec;
import dev.pando.MachineHaltedException;
import dev.pando.core.SnapshotPoint;
import dev.pando.fuzz.Allocation;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.storage.store.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;

/** Fuzzes snapshot content: sessions, events, command results and state machines. */
@Tag("extended")
final class ContentFuzzTest {

    @FuzzTest
    void sessions(byte[] bytes) throws Exception {
        Allocation.bounded(bytes.length, () -> {
            SessionTable table;
            try {
                table = SnapshotCodec.readSessions(new DataInputStream(new ByteArrayInputStream(bytes)));
            } catch (IOException expected) {
                return;
            }
            byte[] written = write(table);
            SessionTable again = SnapshotCodec.readSessions(new DataInputStream(new ByteArrayInputStream(written)));
            assertThat(write(again)).isEqualTo(written);
        });
    }

    private static byte[] write(SessionTable table) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.writeSessions(new DataOutputStream(out), table);
        return out.toByteArray();
    }

    @FuzzTest
    void content(byte[] bytes) throws Exception {
        Allocation.bounded(bytes.length, () -> {
            try {
                readAll(new SnapshotCodec.Input(new Content(bytes)));
            } catch (IOException expected) {
                // any other exception is a bug
            }
        });
    }

    private static void readAll(SnapshotCodec.Input in) throws IOException {
        in.sessions();
        if (in.hasStateMachines()) {
            in.results();
            byte[] buffer = new byte[1_000];
            while (in.machine() != null) {
                InputStream state = in.content();
                while (state.read(buffer) >= 0) {
                    // discard the content
                }
            }
        } else {
            byte[] event = in.event();
            while (event != null) {
                event = in.event();
            }
        }
    }

    @FuzzTest
    void decodeOutcome(byte[] bytes) {
        try {
            CommandOutcome<byte[]> outcome = CommandOutcome.decode(bytes, Codec.bytes());
            if (outcome.value() != null) {
                assertThat(outcome.encode(Codec.bytes())).isEqualTo(bytes);
            }
        } catch (MachineHaltedException halted) {
            assertThat(bytes).startsWith(3);
        } catch (IllegalArgumentException expected) {
            // any other exception is a bug
        }
    }

    /** A snapshot reader over the given bytes. */
    private static final class Content implements SnapshotStore.Reader {
        private final ByteBuffer rest;

        Content(byte[] bytes) {
            rest = ByteBuffer.wrap(bytes);
        }

        @Override
        public SnapshotStore.Snapshot snapshot() {
            return new SnapshotStore.Snapshot(SnapshotPoint.NONE, 1, rest.capacity());
        }

        @Override
        public int read(ByteBuffer target) {
            if (!rest.hasRemaining()) {
                return -1;
            }
            int length = Math.min(rest.remaining(), target.remaining());
            target.put(rest.slice(rest.position(), length));
            rest.position(rest.position() + length);
            return length;
        }

        @Override
        public ByteBuffer piece(long position, int maxBytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            // there is nothing to close
        }
    }
}
