package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Resumes a member from a complete format 1 data directory: snapshot, log, term, vote and identity. Every later version
 * must be able to do so. A new format gets its own archive beside this one.
 */
@Tag("real-clock")
final class GoldenMemberTest {
    private static final String ARCHIVE = "/golden/member-format-1.zip";
    private static final int COMPACTED = 600;
    private static final int LAST = 900;

    private static final Set<String> NEVER_READ_BY_OLDER_VERSIONS = Set.of("lock", "committed");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    private static List<String> payloads(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(i -> "payload " + i).toList();
    }

    @Test
    void format1DirectoryResumesAndKeepsItsFormat() throws IOException {
        unpack();
        Set<String> formats = formats();
        assertThat(formats).containsExactly("identity 1", "idx 1", "log 1", "snapshot 1", "vote 1");
        try (Member member = TestOptions.realClock().dataDir(dir).resume("127.0.0.1:0")) {
            List<String> read = new ArrayList<>();
            try (Replay replay = member.log().listenFromSnapshot()) {
                replay.snapshot().orElseThrow().forEach(event -> read.add(new String(event, UTF_8)));
                while (read.size() < LAST) {
                    Entry entry = replay.entries().next();
                    if (entry.kind() == Entry.Kind.DATA) {
                        read.add(new String(entry.payload(), UTF_8));
                    }
                }
            }
            assertThat(read).isEqualTo(payloads(1, LAST));
            member.log().append("later".getBytes(UTF_8));
        }
        assertThat(formats()).as("formats that an older version can still read").isEqualTo(formats);
    }

    private void unpack() throws IOException {
        try (InputStream in = Objects.requireNonNull(GoldenMemberTest.class.getResourceAsStream(ARCHIVE));
                ZipInputStream archive = new ZipInputStream(in)) {
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                Path file = dir.resolve(entry.getName());
                Files.createDirectories(file.resolveSibling("."));
                Files.copy(archive, file);
            }
        }
    }

    /** Returns each kind of file in the directory with the format that it declares. */
    private Set<String> formats() throws IOException {
        Set<String> formats = new TreeSet<>();
        for (Path file : filesIn(dir)) {
            String name = file.getFileName().toString();
            if (name.equals("identity")) {
                formats.add(Files.readAllLines(file).get(0).replace("pando-", ""));
            } else if (!NEVER_READ_BY_OLDER_VERSIONS.contains(name) && !name.endsWith(".new")) {
                try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
                    in.readLong(); // the magic
                    formats.add(name.substring(name.lastIndexOf('.') + 1) + " " + in.readInt());
                }
            }
        }
        return formats;
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }
    }

    /** Writes the archive for a new format. The arguments are the archive's path and an empty directory. */
    public static void main(String[] arguments) throws IOException {
        Path data = Path.of(arguments[1]);
        try (Member member =
                TestOptions.realClock().dataDir(data).segmentBytes(64 << 10).start("127.0.0.1:0")) {
            Log log = member.log();
            List<byte[]> events = new ArrayList<>();
            long index = 0;
            for (String payload : payloads(1, LAST)) {
                byte[] bytes = payload.getBytes(UTF_8);
                index = log.append(bytes).index();
                events.add(bytes);
                if (events.size() == COMPACTED) {
                    log.compact(index, events);
                }
            }
        }
        try (ZipOutputStream archive = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
            for (Path file : filesIn(data)) {
                String name = data.relativize(file).toString();
                if (!name.equals("lock") && !name.endsWith(".new")) {
                    archive.putNextEntry(new ZipEntry(name.replace('\\', '/')));
                    Files.copy(file, archive);
                }
            }
        }
    }
}
