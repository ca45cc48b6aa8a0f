package dev.pando.service.values;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.core.Version;
import org.junit.jupiter.api.Test;

final class JacksonVersionTest {
    @Test
    void versionThatOmitsRecordComponentsIsRejected() {
        JacksonVersion.check(new Version(2, 16, 0, null, null, null));

        assertThatIllegalStateException()
                .isThrownBy(() -> JacksonVersion.check(new Version(2, 15, 0, null, null, null)))
                .withMessageContaining("found 2.15.0");
    }
}
