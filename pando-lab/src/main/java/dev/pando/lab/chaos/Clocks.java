package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.ProgramCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Gives each member an adjustable wall clock. A small C library, compiled for the chaos run and preloaded into the
 * member's process, adds an offset read from a file to the system time. Monotonic time is unaffected. Not thread-safe.
 */
final class Clocks {
    private static final String SOURCE = "wallclock.c";
    private static final Duration PROBE_OFFSET = Duration.ofDays(100);

    private final Path library;
    private final Path folder;

    private Clocks(Path library, Path folder) {
        this.library = library;
        this.folder = folder;
    }

    /** Compiles the library. Returns empty if there is no C compiler or preloading has no effect. */
    static Optional<Clocks> in(Path folder) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        Path source = folder.resolve(SOURCE);
        try (InputStream content = Objects.requireNonNull(Clocks.class.getResourceAsStream(SOURCE))) {
            Files.copy(content, source);
        }
        Clocks clocks = new Clocks(folder.resolve("wallclock.so"), folder);
        return compiles(source, clocks.library) && clocks.preloadWorks() ? Optional.of(clocks) : Optional.empty();
    }

    /** Tests that preloading works. It fails for statically linked programs and where preloading is forbidden. */
    private boolean preloadWorks() throws IOException, InterruptedException {
        int unusedNumber = 0;
        List<String> command =
                with(unusedNumber, new ProgramCommand(List.of("date", "+%s"))).prefix();
        set(unusedNumber, PROBE_OFFSET);
        Commands.Result date = Commands.execute(command);
        long actualSeconds = System.currentTimeMillis() / 1000;
        return date.exitCode() == 0
                && date.output().matches("\\d{1,18}")
                && Long.parseLong(date.output()) - actualSeconds > PROBE_OFFSET.toSeconds() / 2;
    }

    private static boolean compiles(Path source, Path library) throws InterruptedException {
        try {
            return Commands.execute(List.of(
                                    "cc", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl"))
                            .exitCode()
                    == 0;
        } catch (IOException e) {
            return false; // cc is not installed
        }
    }

    /** Wraps the command so that it uses this member's clock. */
    ProgramCommand with(int number, ProgramCommand program) throws IOException {
        set(number, Duration.ZERO);
        List<String> command =
                new ArrayList<>(List.of("env", "LD_PRELOAD=" + library, "PANDO_WALL_CLOCK=" + file(number)));
        command.addAll(program.prefix());
        return new ProgramCommand(command);
    }

    /** Sets the member's offset from the real time, effective immediately. */
    void set(MemberProcess member, Duration difference) throws IOException {
        set(member.number(), difference);
    }

    /** Overwrites the file in place, because members have it memory-mapped. */
    private void set(int number, Duration difference) throws IOException {
        ByteBuffer seconds = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        seconds.putLong(0, difference.toSeconds());
        try (FileChannel file = FileChannel.open(file(number), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(seconds, 0);
        }
    }

    private Path file(int number) {
        return folder.resolve(String.valueOf(number));
    }
}
