package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Index 0 means the beginning of the log, for listeners, publishers and tails. */
@Tag("real-clock")
final class ListenFromZeroTest {
    private final Member member =
            TestOptions.realClock().ephemeral().segmentBytes(8 << 10).start(":0");
    private final PandoClient client = PandoClient.connect(List.of(member.self().address()));

    @AfterEach
    void close() {
        client.close();
        member.close();
    }

    private CompletableFuture<Entry> firstPublished(long fromIndex) {
        CompletableFuture<Entry> first = new CompletableFuture<>();
        member.log().publisher(fromIndex, Runnable::run).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(1);
            }

            @Override
            public void onNext(Entry entry) {
                first.complete(entry);
            }

            @Override
            public void onError(Throwable failure) {
                first.completeExceptionally(failure);
            }

            @Override
            public void onComplete() {}
        });
        return first;
    }

    @Test
    void zeroStartsAtTheFirstEntry() {
        member.log().append(new byte[1]);
        for (Listener entries : List.of(
                member.log().listen(0), member.log().listen(0, 1024), client.tail(0, true), client.tail(0, false))) {
            try (entries) {
                assertThat(List.of(entries.next().index(), entries.next().index()))
                        .containsExactly(1L, 2L);
            }
        }
        assertThat(firstPublished(0).join().index()).isEqualTo(1);
    }

    @Test
    void zeroNeverSkipsCompactedEntries() {
        long last = 0;
        for (int i = 0; i < 20; i++) {
            last = member.log().append(new byte[4 << 10]).index();
        }
        member.log().compact(last, List.of(new byte[1]));

        try (Listener entries = member.log().listen(0);
                Listener tail = client.tail(0, false)) {
            assertThatThrownBy(entries::next).isInstanceOf(CompactedException.class);
            assertThatThrownBy(tail::next).isInstanceOf(RaftException.class).hasMessageContaining("compacted");
        }
        assertThatThrownBy(firstPublished(0)::join).hasCauseInstanceOf(CompactedException.class);
    }

    @Test
    void aNegativeIndexIsRejected() {
        for (Runnable call : List.<Runnable>of(
                () -> member.log().listen(-1), () -> firstPublished(-1), () -> client.tail(-1, true))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(call::run)
                    .withMessage("The start index must be 0 (the beginning of the log) or more, not -1.");
        }
    }
}
