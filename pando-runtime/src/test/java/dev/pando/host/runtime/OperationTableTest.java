package dev.pando.host.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.JoinException;
import dev.pando.access.HostCaller;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.ManualLoop;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operated;
import dev.pando.transport.HostPacket.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class OperationTableTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<CompletableFuture<Boolean>> started = new ArrayList<>();
    private final OperationTable table = new OperationTable(loop, "h:1", request -> {
        started.add(new CompletableFuture<>());
        return started.get(started.size() - 1).thenApply(result -> result);
    });

    /** Returns the responses that this attempt receives, now and later. */
    private List<Operated> submit(long id) {
        List<Operated> responses = new ArrayList<>();
        table.submit(
                new Operate(id, Operation.START, "g", ClusterId.UNKNOWN, null, List.of()),
                HostCaller.HOST,
                responses::add);
        return responses;
    }

    @Test
    void aRetryReceivesTheOutcomeOfTheFirstAttempt() {
        List<Operated> lost = submit(1);
        List<Operated> during = submit(1);
        started.get(0).completeExceptionally(new JoinException("No."));
        loop.runUntil(0);

        assertThat(lost).isEmpty();
        assertThat(during).containsExactly(new Operated("dev.pando.JoinException", "No."));
        assertThat(submit(1)).isEqualTo(during);
        assertThat(started).hasSize(1);
    }

    @Test
    void operationsBeyondTheLimitAreRejectedUntilOneEnds() {
        for (int id = 0; id < OperationTable.MAX_RUNNING; id++) {
            assertThat(submit(id)).isEmpty();
        }
        assertThat(submit(-1)).extracting(Operated::exception).containsExactly("dev.pando.OverloadedException");

        started.get(0).complete(true);
        loop.runUntil(0);

        assertThat(submit(-1)).isEmpty();
        assertThat(started).hasSize(OperationTable.MAX_RUNNING + 1);
    }

    @Test
    void onlyTheLatestOutcomesAreKept() {
        for (int id = 0; id <= OperationTable.MAX_OUTCOMES; id++) {
            List<Operated> unused = submit(id);
            started.get(id).complete(true);
            loop.runUntil(0);
        }

        assertThat(submit(1)).containsExactly(Operated.DONE);
        assertThat(submit(0)).isEmpty();
    }
}
