package dev.pando.jdbc.internal.connection;

import dev.pando.Member;
import dev.pando.Readiness;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.WriteLock;
import dev.pando.jdbc.internal.transaction.MemberView;
import java.util.function.Supplier;

/**
 * Reads the write lock, the applied state and the health from the member that runs in this process. Thread-safe.
 *
 * @param stores returns the store that the member has opened last
 */
record LocalView(Member member, Supplier<DriverStore> stores) implements MemberView {
    @Override
    public WriteLock lock() {
        return stores.get().lock();
    }

    @Override
    public Object grant() {
        return stores.get().grant();
    }

    @Override
    public Head head() {
        return stores.get().head();
    }

    @Override
    public Health health() {
        return switch (readiness().state()) {
            case READY -> Health.SERVING;
            case RESTORING, CATCHING_UP, STUCK -> Health.BEHIND;
            case STOPPED, HALTED, DISK_UNWRITABLE, NO_QUORUM, INCOMPATIBLE -> Health.UNAVAILABLE;
        };
    }

    Readiness readiness() {
        return member.readiness();
    }
}
