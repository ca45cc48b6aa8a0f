package dev.pando;

import static dev.pando.SumFile.TYPE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whichever call finds corruption in a store, the member rebuilds the store and loses no command. */
@Tag("slow")
@Tag("real-clock")
final class StoreCorruptionTest {
    private static final String LISTEN = "127.0.0.1:0";

    @TempDir
    Path dir;

    /** The instance that the factory created last. */
    private volatile SumFile instance;

    private final Semaphore rebuilds = new Semaphore(0);

    private RaftOptions options(Function<MachineContext, SumFile> factory) {
        return SumFile.options(dir.resolve("subject"), context -> {
            instance = factory.apply(context);
            return instance;
        });
    }

    /** Makes each rebuild of the member's store release a permit of {@link #rebuilds}. */
    private Member watch(Member member) {
        member.onEvent(event -> {
            if (event.kind() == MemberEvent.Kind.MENDED && event.detail().contains("store")) {
                rebuilds.release();
            }
        });
        return member;
    }

    /** Starts a member with 1 in its checkpoint and 10 in its log, and corrupts its working file. */
    private Member startCorrupt(Function<MachineContext, SumFile> factory) {
        Member member = watch(options(factory).start(LISTEN));
        member.machine(TYPE).submit(1L);
        member.compactAsync().join();
        member.machine(TYPE).submit(10L);
        instance.store("garbage");
        return member;
    }

    private void assertRebuiltTo(long sum, Member member) throws InterruptedException {
        rebuilds.acquire();
        assertThat(member.machine(TYPE).read(0L)).isEqualTo(sum);
    }

    @Test
    void queryStartsARepair() throws Exception {
        try (Member member = startCorrupt(SumFile::new)) {
            assertThatThrownBy(() -> member.machine(TYPE).read(0L))
                    .isInstanceOf(MachineHaltedException.class)
                    .hasMessageContaining("holds no number");

            assertRebuiltTo(11, member);
        }
    }

    @Test
    void commandStartsARepairAndTakesEffectOnce() throws Exception {
        try (Member member = startCorrupt(SumFile::new)) {
            assertThatThrownBy(() -> member.machine(TYPE).submit(100L)).isInstanceOf(MachineHaltedException.class);

            assertRebuiltTo(111, member);
        }
    }

    @Test
    void checkpointFailsAndStartsARepair() throws Exception {
        try (Member member = startCorrupt(SumFile::new)) {
            assertThatThrownBy(member.compactAsync()::join).hasCauseInstanceOf(NotDoneException.class);

            assertRebuiltTo(11, member);
        }
    }

    @Test
    void resultIsWithheldIfTheApplicationCatchesReportedCorruption() throws Exception {
        Function<MachineContext, SumFile> swallowing = given -> new SumFile(given) {
            @Override
            long load() {
                try {
                    return super.load();
                } catch (CorruptStoreException e) {
                    context.reportCorruption(e);
                    return 0;
                }
            }
        };
        try (Member member = startCorrupt(swallowing)) {
            assertThatThrownBy(() -> member.machine(TYPE).submit(100L)).isInstanceOf(MachineHaltedException.class);

            assertRebuiltTo(111, member);
        }
    }

    @Test
    void memberIsUnreadyFromABackgroundReportUntilItIsRebuilt() throws Exception {
        CompletableFuture<Member> started = new CompletableFuture<>();
        CompletableFuture<Readiness> duringRepair = new CompletableFuture<>();
        Function<MachineContext, SumFile> observing = context -> {
            if (started.isDone()) {
                duringRepair.complete(started.join().readiness());
            }
            return new SumFile(context);
        };
        try (Member member = startCorrupt(observing)) {
            started.complete(member);
            instance.context.reportCorruption(new CorruptStoreException("A compaction failed.", new IOException()));

            assertRebuiltTo(11, member);
            assertThat(duringRepair.join().isReady()).isFalse();
        }
    }

    @Test
    void checkpointThatAdoptedACorruptFileIsReplacedFromAnotherMember() throws Exception {
        Function<MachineContext, SumFile> checkingOnlyAtOpen = context -> {
            SumFile store = new SumFile(context) {
                @Override
                public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
                    Files.copy(file, empty.resolve("sum"));
                    return Set::of;
                }
            };
            store.load();
            return store;
        };
        try (Member leader =
                        SumFile.options(dir.resolve("leader"), SumFile::new).start(LISTEN);
                Member member = watch(
                        options(checkingOnlyAtOpen).join(LISTEN, leader.self().address()))) {
            member.machine(TYPE).submit(7L);
            instance.store("garbage");
            member.compactAsync().join();

            assertThatThrownBy(() -> member.machine(TYPE).read(0L)).isInstanceOf(MachineHaltedException.class);

            assertRebuiltTo(7, member);
        }
    }
}
