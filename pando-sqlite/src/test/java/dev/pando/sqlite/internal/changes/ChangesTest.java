package dev.pando.sqlite.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the heap that encoded writes take. */
final class ChangesTest {
    private static final int VALUE_BYTES = 1 << 20;

    @Test
    void bufferIsLittleLargerThanALargeValue() throws IOException {
        Changes changes = new Changes(/* hasForeignKeys= */ false, /* code= */ null);

        changes.add(new Write("X", List.of(new byte[VALUE_BYTES], "name"), 0, null, Inputs.forReplay(), 1, null));

        assertThat(capacityOf(changes)).isBetween(VALUE_BYTES, VALUE_BYTES + VALUE_BYTES / 8);
    }

    private static int capacityOf(Changes changes) throws IOException {
        int[] capacity = {0};
        changes.writeTo(new DataOutputStream(OutputStream.nullOutputStream()) {
            @Override
            public synchronized void write(byte[] buffer, int offset, int length) {
                capacity[0] = buffer.length;
            }
        });
        return capacity[0];
    }
}
