package dev.pando.client;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.loop.ApplicationLoop;
import dev.pando.internal.loop.ApplicationLoop.Work;
import dev.pando.internal.loop.EventLoop;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that must not wait for a client. Blocking methods complete on the client's loop, so they work on its
 * callback thread; futures complete on the callback thread, so waiting for one there does not. A member in this process
 * cannot respond while the caller holds the member's thread that produces the response.
 */
final class ClientGuards {
    /** For the futures of appends and admin operations. */
    final BlockingGuard futures;

    /** For blocking commands and queries. */
    final BlockingGuard machineCalls;

    /** For the futures of commands and queries. */
    final BlockingGuard machineFutures;

    final BlockingGuard tails;

    /** @param member supplies the member that the client is, or was last, connected to */
    ClientGuards(EventLoop loop, BooleanSupplier isCallbackThread, Supplier<@Nullable MemberId> member) {
        String continuation = "a continuation of one of this client's futures";
        String ofMember = "a state machine or a future's continuation on the member that this client is connected to";
        BooleanSupplier isMachines = () -> ApplicationLoop.isCurrentThread(member.get(), Work.MACHINES);
        BlockingGuard notOnLoop = BlockingGuard.NONE.rejecting(loop::needsCurrentThread, continuation);
        futures = notOnLoop.rejecting(isCallbackThread, continuation);
        machineCalls = notOnLoop.rejecting(isMachines, ofMember);
        machineFutures = futures.rejecting(isMachines, ofMember);
        tails = machineCalls.rejecting(() -> ApplicationLoop.isCurrentThread(member.get(), Work.DELIVERY), ofMember);
    }
}
