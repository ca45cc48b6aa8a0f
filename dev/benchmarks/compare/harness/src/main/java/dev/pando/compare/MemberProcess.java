package dev.pando.compare;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A child process that runs {@link MemberCommand}. Times are those of {@link MemberCommand#micros}. */
final class MemberProcess implements AutoCloseable {
    private static final long NEVER = 0;

    private final Process process;
    private final AtomicLong firstAck = new AtomicLong(NEVER);
    private volatile long lastAck = NEVER;
    private volatile long applied = -1;

    private MemberProcess(Process process) {
        this.process = process;
        Thread reader = new Thread(this::read, "member-" + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    static MemberProcess start(GroupOptions options, int member, Scratch scratch) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("member"));
        arguments.addAll(options.asArguments());
        arguments.addAll(List.of(
                "--member", String.valueOf(member),
                "--base-port", String.valueOf(options.basePort()),
                "--dir", scratch.dir().toString(),
                "--ram-dir", scratch.ram().toString()));
        // A killed process cannot remove the native libraries that it has unpacked.
        List<String> flags = List.of("-Djava.io.tmpdir=" + scratch.dir());
        return new MemberProcess(new ProcessBuilder(ChildJvm.command(flags, arguments))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    private void read() {
        try (BufferedReader lines = process.inputReader()) {
            for (String line; (line = lines.readLine()) != null; ) {
                if (line.startsWith(MemberCommand.ACK)) {
                    lastAck = Long.parseLong(line.substring(MemberCommand.ACK.length()));
                    firstAck.compareAndSet(NEVER, lastAck);
                } else if (line.startsWith(MemberCommand.APPLIED)) {
                    applied = Long.parseLong(line.substring(MemberCommand.APPLIED.length()));
                }
            }
        } catch (IOException e) {
            if (process.isAlive()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    void startAppending() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    long pid() {
        return process.pid();
    }

    boolean isUp() {
        return applied >= 0;
    }

    /** Returns the number of entries that the member last reported as applied. */
    long applied() {
        return applied;
    }

    /** Returns the time of the member's latest acknowledgement, or 0. */
    long lastAck() {
        return lastAck;
    }

    /** Returns the time of the member's first acknowledgement since {@link #forgetAcks}. */
    OptionalLong firstAck() {
        long first = firstAck.get();
        return first == NEVER ? OptionalLong.empty() : OptionalLong.of(first);
    }

    void forgetAcks() {
        firstAck.set(NEVER);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
    }
}
