package dev.pando.transport.testing;

import dev.pando.testkit.contract.TransportContract;
import dev.pando.transport.Transport;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;

/** The transport contract over the in-memory network. */
final class MemoryTransportContractTest extends TransportContract {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final MemoryNetwork network = new MemoryNetwork(scheduler, new SplittableRandom(1));

    @Override
    protected Transport newTransport(String name) {
        return network.transport(name);
    }

    @Override
    protected <T> T next(BlockingQueue<T> queue) {
        T element;
        while ((element = queue.poll()) == null) {
            if (!scheduler.runNext()) {
                throw new AssertionError("The event did not occur, and no task is scheduled.");
            }
        }
        return element;
    }

    @Override
    protected void settle() {
        while (scheduler.runNext()) {
            // until nothing is left
        }
    }
}
