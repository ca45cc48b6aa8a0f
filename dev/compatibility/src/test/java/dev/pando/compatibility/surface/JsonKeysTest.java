package dev.pando.compatibility.surface;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonKeysTest {
    @TempDir
    Path directory;

    private final Surface surface = new Surface();

    record Report(long component) {
        void write(ObjectNode node, boolean condition) {
            node.put("direct", "a message");
            node.put(condition ? "either" : "or", component);
            helper(node, "indirect");
        }

        static void helper(ObjectNode node, String key) {
            node.putNull(key);
        }
    }

    @Test
    void findsTheKeysThatAClassWritesButNotItsMessages() throws IOException {
        JsonKeys.addWrittenKeys(jarWithReport(), surface);

        assertThat(surface.lines())
                .containsExactly(
                        "JSON key constant: direct",
                        "JSON key constant: either",
                        "JSON key constant: indirect",
                        "JSON key constant: or");
    }

    @Test
    void acceptsARecordComponentAsAKeyOfALaterBuild() throws IOException {
        JsonKeys.addPossibleKeys(jarWithReport(), surface);

        assertThat(surface.lines()).contains("JSON key constant: direct", "JSON key constant: component");
    }

    private Path jarWithReport() throws IOException {
        Path jar = directory.resolve("report.jar");
        String name = Report.class.getName().replace('.', '/') + ".class";
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar));
                InputStream in = Report.class.getResourceAsStream("/" + name)) {
            out.putNextEntry(new ZipEntry(name));
            in.transferTo(out);
        }
        return jar;
    }
}
