package dev.pando.runtime.bootstrap;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.TestOptions;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first failover in a JVM is slow, because its classes are not loaded yet. A {@link FailoverRehearsal} loads them
 * in advance, and must leave no trace in logs, files or Flight Recorder events.
 */
@Tag("real-clock")
@Tag("slow")
final class FailoverRehearsalTest {
    private static final RaftOptions OPTIONS = TestOptions.realClock().segmentBytes(64 << 10);

    /** Counts Pando's classes and lambdas. A few remain after the rehearsal, and a slow host may need a few more. */
    private static final int MAX_LOADED_CLASSES = 25;

    @TempDir
    private Path dir;

    @Test
    void rehearsalCompletesWithoutFlightRecorderEvents() throws IOException {
        try (Recording recording = new Recording()) {
            recording.start();
            new FailoverRehearsal(() -> false).run();
            recording.dump(dir.resolve("events.jfr"));
        }
        long self = Thread.currentThread().threadId();
        assertThat(RecordingFile.readAllEvents(dir.resolve("events.jfr")))
                .filteredOn(event -> event.getEventType().getName().startsWith("dev.pando."))
                .noneMatch(event -> event.getThread().getJavaThreadId() == self);
    }

    @Test
    void rehearsalIsScheduledOnlyIfTheApplicationOptsIn() {
        assertThat(schedulesATask(Raft.options())).isFalse();
        assertThat(schedulesATask(Raft.options().rehearseFailover())).isTrue();
    }

    /** Only records the calls of the loop, because another test may have used up the JVM's one rehearsal. */
    private static boolean schedulesATask(RaftOptions options) {
        List<String> calls = new ArrayList<>();
        EventLoop loop = (EventLoop) Proxy.newProxyInstance(
                EventLoop.class.getClassLoader(), new Class<?>[] {EventLoop.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return null;
                });
        FailoverRehearsal.schedule(toNodeOptions(options), Thread::new, loop, () -> false);
        return calls.contains("schedule");
    }

    @Test
    void rehearsalIsPostponedWhileTheMemberLoadsItsState() {
        List<Runnable> timers = new ArrayList<>();
        EventLoop loop = (EventLoop) Proxy.newProxyInstance(
                EventLoop.class.getClassLoader(), new Class<?>[] {EventLoop.class}, (proxy, method, arguments) -> {
                    timers.add((Runnable) arguments[1]);
                    return null;
                });
        BooleanSupplier isLoading = () -> timers.size() < 3;
        FailoverRehearsal.schedule(
                toNodeOptions(Raft.options().rehearseFailover()), Thread::new, loop, () -> true, isLoading);

        for (int i = 0; i < 3; i++) {
            timers.get(i).run();
        }

        assertThat(timers).hasSize(3);
    }

    @Test
    void cancelledRehearsalEnds() {
        assertThatThrownBy(new FailoverRehearsal(() -> true)::run).isInstanceOf(CancellationException.class);
    }

    @Test
    void firstFailoverInANewJvmLoadsFewClasses() throws IOException, InterruptedException {
        Path log = dir.resolve("log");
        Path workingDirectory = Files.createDirectory(dir.resolve("work"));
        try (Member first = OPTIONS.dataDir(dir.resolve("1")).start(":0");
                Member second = OPTIONS.dataDir(dir.resolve("2"))
                        .join(":0", first.self().address())) {
            Process survivor = startSurvivor(second.self().address(), workingDirectory, log);
            try (BufferedReader output = survivor.inputReader()) {
                assertThat(output.lines().anyMatch(line -> line.contains("rehearsed")))
                        .as(Files.readString(log))
                        .isTrue();
                ((LocalMember) first).closeImmediately();
                second.log().append(new byte[1]);
                if (second.isLeader()) { // the new JVM must lead, whichever member has won
                    second.transferLeadership();
                }
                survivor.getOutputStream().close();

                // The rest of the output lists the classes that were loaded after the rehearsal.
                assertThat(output.lines().filter(line -> line.startsWith("dev.pando.")))
                        .hasSizeLessThan(MAX_LOADED_CLASSES);
                assertThat(survivor.waitFor()).as(Files.readString(log)).isZero();
            } finally {
                survivor.destroyForcibly().waitFor();
            }
        }
        assertThat(log).content().contains("is the leader").doesNotContain("pando-rehearsal");
        assertThat(workingDirectory).isEmptyDirectory();
    }

    /** Starts a {@link Survivor} in a new JVM, which prints the name of each class that it loads. */
    private Process startSurvivor(String joinAddress, Path workingDirectory, Path log) throws IOException {
        List<String> command = ChildJvm.command(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-Xlog:class+load:stdout:none",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=trace",
                        "-Dorg.slf4j.simpleLogger.showThreadName=true"),
                Survivor.class,
                dir.resolve("3").toString(),
                joinAddress);
        return new ProcessBuilder(command)
                .directory(workingDirectory.toFile())
                .redirectError(log.toFile())
                .start();
    }

    /** Joins, reports the end of the rehearsal, appends when its input closes, and exits. */
    static final class Survivor {
        private Survivor() {}

        public static void main(String[] args) throws Exception {
            CompletableFuture<Boolean> rehearsed = new CompletableFuture<>();
            Member member = OPTIONS.dataDir(Path.of(args[0]))
                    .rehearseFailover()
                    .threadFactory(task -> {
                        Thread thread = new Thread(() -> {
                            task.run();
                            if (Thread.currentThread().getName().equals("pando-rehearsal")) {
                                rehearsed.complete(true);
                            }
                        });
                        thread.setDaemon(true);
                        return thread;
                    })
                    .join(":0", args[1]);
            member.log().append(new byte[1]);
            rehearsed.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            System.out.println("rehearsed");
            System.in.readAllBytes();
            member.log().append(new byte[1]);
        }
    }
}
