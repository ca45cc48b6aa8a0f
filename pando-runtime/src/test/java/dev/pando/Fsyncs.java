package dev.pando;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Event;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Observes the fsyncs of all threads of this JVM with Flight Recorder. Unlike a simulated disk, the recording shows
 * whether an fsync reached the operating system. Writes are not observed: JDK 25 does not report positional writes.
 */
final class Fsyncs {
    private static final String FSYNC = "jdk.FileForce";

    private Fsyncs() {}

    /** The code to observe. */
    interface Action {
        void run() throws IOException;
    }

    /** Marks the moment at which the action returned. */
    static final class ActionReturned extends Event {}

    /**
     * Runs the action and returns the paths under {@code root} whose fsync completed before the action returned, in
     * order and once per fsync. Paths are relative to {@code root}, which itself is {@code "."}.
     */
    static List<String> during(Path root, Action action) throws IOException {
        return recordEvents(action).stream()
                .sorted(Comparator.comparing(RecordedEvent::getEndTime))
                .takeWhile(event -> !event.getEventType().getName().equals(ActionReturned.class.getName()))
                .filter(event -> event.getEventType().getName().equals(FSYNC))
                .map(event -> Path.of(event.getString("path")))
                .filter(path -> path.startsWith(root))
                .map(path -> path.equals(root) ? "." : root.relativize(path).toString())
                .toList();
    }

    private static List<RecordedEvent> recordEvents(Action action) throws IOException {
        Path dump = Files.createTempFile("pando-fsyncs", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable(FSYNC).withoutThreshold().withoutStackTrace();
            recording.enable(ActionReturned.class).withoutStackTrace();
            recording.start();
            ActionReturned returned = new ActionReturned();
            action.run();
            returned.commit();
            recording.stop();
            recording.dump(dump);
            return RecordingFile.readAllEvents(dump);
        } finally {
            Files.delete(dump);
        }
    }
}
