package dev.pando.host.mux;

import dev.pando.client.VirtualLoop;
import dev.pando.core.membership.MemberId;
import dev.pando.testkit.contract.TransportContract;
import dev.pando.transport.Transport;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The transport contract for channels between hosts, on the in-memory network. */
@Tag("extended")
final class MemoryChannelContractTest extends TransportContract {
    @RegisterExtension
    static final Without UNREACHABLE_GROUPS = Without.UNREACHABLE_GROUPS;

    private final MuxWorld world = new MuxWorld(1);

    @Override
    protected Transport newTransport(String name) {
        Transport network = world.network.transport(name);
        MemberId id = new MemberId(0, name.charAt(0));
        return new ContractTransport(
                network,
                Multiplexer.forHost(
                        network,
                        () -> new VirtualLoop(world.scheduler),
                        () -> 1,
                        id,
                        1_000,
                        () -> false,
                        MuxWorld::unknown));
    }

    @Override
    protected <T> T next(BlockingQueue<T> queue) {
        world.runUntil(() -> !queue.isEmpty());
        return queue.remove();
    }

    @Override
    protected void settle() {
        world.runMs(20_000);
    }
}
