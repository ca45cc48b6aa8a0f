package dev.pando.jdbc.internal.member;

import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.jdbc.internal.store.DeadOwners;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.service.ServiceClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a member's earlier runs from the write lock. If all members have crashed together, no leader has seen them
 * end, and their addresses respond again. Only the member itself then knows that those owners are dead.
 */
final class EarlierRuns {
    private static final Logger log = LoggerFactory.getLogger(EarlierRuns.class);

    private EarlierRuns() {}

    /**
     * Called once the member is ready, and before this run can request the lock. If this fails, the member's first
     * request for the lock has the same effect.
     *
     * @param stores returns the store that the member has opened last
     */
    static void unlock(Member member, Supplier<DriverStore> stores) {
        ServiceClient client = stores.get().service.of(member);
        try {
            String unusedHolder = client.read(new DriverService.Holder()); // a ready member may lack the latest entries
            for (String owner :
                    DeadOwners.ownersAt(stores.get().lock(), member.self().address())) {
                CompletableFuture<?> unused = client.submitAsync(new DriverService.Unlock(owner));
            }
        } catch (RaftException e) {
            log.debug("Could not remove this member's earlier runs from the write lock.", e);
        }
    }
}
