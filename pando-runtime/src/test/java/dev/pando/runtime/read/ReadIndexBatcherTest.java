package dev.pando.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Which reads share a read index request. */
class ReadIndexBatcherTest {
    private static final int TIMEOUT_TICKS = 3;

    /** The response callbacks of the requests sent, oldest first. */
    private final List<Consumer<Packet>> requests = new ArrayList<>();

    /** The name of each completed read and the index that it received. */
    private final List<String> completed = new ArrayList<>();

    private final ReadIndexBatcher batcher = new ReadIndexBatcher(requests::add, TIMEOUT_TICKS);

    private void read(String name) {
        batcher.add(response -> completed.add(name + " " + ((Packet.ReadIndexReply) response).index()));
    }

    private void respond(int request, long index) {
        requests.get(request).accept(new Packet.ReadIndexReply(0, index));
    }

    @Test
    void readsThatStartAfterARequestShareTheNextOne() {
        read("a");
        read("b");
        assertThat(requests).hasSize(2);
        read("c");
        read("d");
        assertThat(requests).hasSize(2);
        respond(0, 5);
        assertThat(completed).containsExactly("a 5");
        assertThat(requests).hasSize(3);
        respond(2, 7);
        respond(1, 6);
        assertThat(completed).containsExactly("a 5", "c 7", "d 7", "b 6");
        assertThat(requests).hasSize(3);
    }

    @Test
    void readAddedByACallbackNeedsANewRequest() {
        batcher.add(response -> read("later"));
        respond(0, 5);
        assertThat(completed).isEmpty();
        respond(1, 6);
        assertThat(completed).containsExactly("later 6");
    }

    @Test
    void lostResponsesDelayLaterReadsOnlyUntilTheTimeout() {
        read("a");
        read("b");
        read("c");
        for (int i = 0; i < TIMEOUT_TICKS - 1; i++) {
            batcher.tick();
        }
        assertThat(requests).hasSize(2);
        batcher.tick();
        assertThat(requests).hasSize(3);
        respond(2, 7);
        respond(0, 5); // a late response
        assertThat(completed).containsExactly("c 7", "a 5");
    }

    @Test
    void retryAllIncludesTimedOutRequests() {
        read("a");
        for (int i = 0; i < 2 * TIMEOUT_TICKS; i++) {
            batcher.tick();
        }
        batcher.retryAll();
        respond(1, 6);
        assertThat(completed).containsExactly("a 6");
    }

    @Test
    void retryAllMergesPendingReadsAndIgnoresOldResponses() {
        read("a");
        read("b");
        read("c");
        batcher.retryAll();
        assertThat(requests).hasSize(3);
        respond(0, 5); // a late response to a replaced request
        assertThat(completed).isEmpty();
        respond(2, 6);
        assertThat(completed).containsExactly("a 6", "b 6", "c 6");
        batcher.retryAll();
        assertThat(requests).hasSize(3);
    }
}
