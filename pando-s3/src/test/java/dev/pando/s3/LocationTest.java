package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LocationTest {
    @ParameterizedTest
    @CsvSource({
        "s3://backups, backups, ''",
        "s3://backups/, backups, ''",
        "s3://backups/shop, backups, shop/",
        "s3://backups/eu/shop/, backups, eu/shop/",
        "s3://old_bucket.1/a%20b, old_bucket.1, a b/"
    })
    void urlHasABucketAndAnOptionalPrefix(URI url, String bucket, String prefix) {
        assertThat(Location.of(url)).isEqualTo(new Location(bucket, prefix));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3:b",
                "s3:///shop",
                "s3://b:9000/shop",
                "s3://key:secret@b",
                "s3://b?secret",
                "s3://b#secret",
                "s3://b//shop",
                "s3://b/a/..",
                "s3://b/./a"
            })
    void invalidUrlIsRejectedWithoutBeingQuoted(URI url) {
        assertThatIllegalArgumentException().isThrownBy(() -> Location.of(url)).withMessageNotContaining("secret");
    }
}
