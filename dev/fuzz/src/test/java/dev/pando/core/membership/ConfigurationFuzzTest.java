package dev.pando.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.core.configuration.Configuration;
import dev.pando.fuzz.Allocation;

/** Fuzzes the configuration encoding, which entries, snapshots and packets share. */
final class ConfigurationFuzzTest {
    @FuzzTest
    void decodeConfiguration(byte[] bytes) throws Exception {
        Allocation.bounded(bytes.length, () -> decode(bytes));
    }

    private static void decode(byte[] bytes) {
        Configuration configuration;
        try {
            configuration = Configuration.decode(bytes);
        } catch (IllegalArgumentException expected) {
            return;
        }
        assertThat(configuration.encode()).isEqualTo(bytes);
        assertThat(Configuration.decode(configuration.encode())).isEqualTo(configuration);
    }
}
