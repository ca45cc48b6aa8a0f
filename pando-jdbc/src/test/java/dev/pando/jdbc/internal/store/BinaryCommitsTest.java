package dev.pando.jdbc.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.service.Command;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.calls.QueryCodec;
import dev.pando.sqlite.internal.changes.Changes;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the form in which a member sends its changes to the leader. */
final class BinaryCommitsTest {
    private static final int LEVEL = 7;
    private static final int CHANGE_BYTES = 3_000;

    private final CommandCodec codec =
            new CommandCodec(((QueryCodec) DriverService.SERVICE.queryType().queries()).service());

    private static DriverService.Commit commit(byte format) {
        byte[] changes = new byte[CHANGE_BYTES];
        changes[0] = format;
        return new DriverService.Commit("höst 1", new Head(1, -2), 3, 4, changes, 5, DriverService.Afterwards.PASS, 6);
    }

    @Test
    void commitsAndChunksOfLevel7TravelWithoutBase64() {
        DriverService.Stage stage =
                new DriverService.Stage("a", new Head(1, 2), 3, 4, 9_000, 6, new byte[CHANGE_BYTES]);
        for (Command<?> command : List.of(commit(Changes.DATED_STATEMENTS), stage)) {
            byte[] encoded = codec.encode(command);

            assertThat(encoded).hasSizeLessThan(CHANGE_BYTES + 100);
            assertThat(codec.decode(ByteBuffer.wrap(encoded), LEVEL))
                    .usingRecursiveComparison()
                    .isEqualTo(command);
        }
    }

    @Test
    void commitOfLevel6TravelsAsJsonForTheEarlierRelease() {
        byte[] encoded = codec.encode(commit(Changes.CHECKED_STATEMENTS));

        assertThat(new String(encoded, ISO_8859_1)).contains("\"afterwards\":\"PASS\"");
    }

    @Test
    void truncatedCommitIsRejected() {
        byte[] encoded = codec.encode(commit(Changes.DATED_STATEMENTS));

        assertThatThrownBy(() -> codec.decode(ByteBuffer.wrap(encoded, 0, 200), LEVEL))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("malformed");
    }
}
