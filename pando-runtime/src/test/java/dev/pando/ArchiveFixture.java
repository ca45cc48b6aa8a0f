package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Archives real members with a raw log to a directory. A member that closes uploads its last entries. */
abstract class ArchiveFixture {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    Path archive() {
        return dir.resolve("archive");
    }

    RaftOptions options(String name) {
        return TestOptions.realClock()
                .segmentBytes(64 << 10)
                .dataDir(dir.resolve(name))
                .archive(archive().toString());
    }

    /** Starts or resumes a member, appends, and closes it. Returns the last index. */
    static long append(RaftOptions options, String... payloads) {
        try (Member member = options.start(":0")) {
            long index = 0;
            for (String payload : payloads) {
                index = member.log().append(payload.getBytes(UTF_8)).index();
            }
            return index;
        }
    }

    static List<String> payloadsOf(Member member) {
        long last = member.log().append("end".getBytes(UTF_8)).index();
        List<String> payloads = new ArrayList<>();
        try (Listener listener = member.log().listen(1)) {
            for (Entry entry = listener.next(); entry.index() < last; entry = listener.next()) {
                if (entry.kind() == Entry.Kind.DATA) {
                    payloads.add(new String(entry.payload(), UTF_8));
                }
            }
        }
        return payloads;
    }

    static List<String> payloadsAfterStart(RaftOptions options) {
        try (Member member = options.start(":0")) {
            return payloadsOf(member);
        }
    }

    List<Path> objects(String extension) throws IOException {
        try (Stream<Path> files = Files.walk(archive())) {
            return files.filter(file -> file.toString().endsWith(extension))
                    .sorted()
                    .toList();
        }
    }

    Path runWith(long index) throws IOException {
        return objects(".run").stream()
                .filter(run -> Long.parseLong(run.getFileName().toString().split("-", 3)[1]) >= index)
                .findFirst()
                .orElseThrow();
    }

    <T> T read(Use<T> use) throws IOException {
        try (Archive opened = Archive.open(archive().toString())) {
            return use.apply(opened);
        }
    }

    interface Use<T> {
        T apply(Archive archive) throws IOException;
    }

    String endOfNewestHistory() throws IOException {
        return read(Archive::spans).getLast().last().toString();
    }

    List<String> problems() throws IOException {
        return read(opened -> opened.verify(Archive.Progress.NONE));
    }
}
