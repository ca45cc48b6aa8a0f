package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The pages that are written from the code say what the code does now. */
final class ReferencesTest {

    @Test
    void thePagesWrittenFromTheCodeAreFresh() throws IOException {
        List<String> stale = new ArrayList<>();
        for (Map.Entry<String, String> page :
                References.write(Documentation.ROOT, Documentation.PAGES).entrySet()) {
            Path file = Documentation.ROOT.resolve(page.getKey());
            if (!Files.exists(file) || !Files.readString(file).equals(page.getValue())) {
                stale.add(page.getKey());
            }
        }
        assertThat(stale)
                .as(
                        "pages that the code has changed under: `dev/doc-tests/site --references` writes them anew; commit them")
                .isEmpty();
    }

    @Test
    void everyPublicTypeIsShownAtWork() throws IOException {
        assertThat(TypesReference.withoutExample(Documentation.ROOT, Documentation.PAGES))
                .as("public types that no snippet on a page under docs/ uses")
                .isEmpty();
    }
}
