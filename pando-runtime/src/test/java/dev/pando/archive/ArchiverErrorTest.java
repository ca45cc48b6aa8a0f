package dev.pando.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ArchiveStore;
import dev.pando.core.membership.ClusterId;
import dev.pando.testsupport.RealClock;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store may throw an {@link Error}, for example if its SDK conflicts with the application's libraries. */
@Tag("real-clock")
final class ArchiverErrorTest {
    private final CompletableFuture<Throwable> outcome = new CompletableFuture<>();

    private final class Leader implements ArchivedLog {
        @Override
        public CompletableFuture<State> state() {
            return CompletableFuture.completedFuture(
                    new State(new ClusterId(1, 1), Duty.UPLOAD, 1, 1, 0, 1, 0, 0, false, false, 0));
        }

        @Override
        public EntryDates dates() {
            return new EntryDates();
        }

        @Override
        public Export export() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onArchived(Piece end) {}

        @Override
        public void onOutcome(Throwable failure) {
            outcome.complete(failure);
        }
    }

    @Test
    void errorOfTheStoreIsReported() {
        ArchiveStore store = (ArchiveStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ArchiveStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        return null;
                    }
                    throw new NoClassDefFoundError("org/apache/http/HttpHost");
                });
        ArchiverThreads threads = new ArchiverThreads(
                new Leader(),
                store,
                Duration.ofDays(7),
                Thread.ofPlatform().daemon().factory());
        try {
            threads.start(Duration.ofMillis(100));

            assertThat(outcome).succeedsWithin(RealClock.TIMEOUT).isInstanceOf(NoClassDefFoundError.class);
        } finally {
            threads.stop();
        }
    }
}
