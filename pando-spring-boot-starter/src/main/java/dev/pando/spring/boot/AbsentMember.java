package dev.pando.spring.boot;

import dev.pando.MachineType;
import dev.pando.Member;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/**
 * The member bean of an instance whose data source has a client's URL. Such an instance runs no member. It still has
 * the same beans as a member's, because AOT processing fixes the beans before the URL is known, and one image must serve
 * both. Like a {@link WitnessBean}, it returns an {@link UnservedMachine} for each state machine. Its other calls fail at
 * once. Thread-safe.
 */
interface AbsentMember extends Member {
    String REASON = "This instance runs no Pando member, because spring.datasource.url is a client's URL. Only its"
            + " data source reaches the cluster. Make the call on an instance whose URL names a data directory.";

    /** Returns whether a member of the URL accepts a connection, and is ready. */
    boolean reachesCluster();

    @SuppressWarnings("ReferenceEquality") // implements the equals method itself
    static AbsentMember of(SharedDriver driver) {
        InvocationHandler calls = (proxy, method, arguments) -> switch (method.getName()) {
            case "reachesCluster" -> driver.canConnect();
            case "machine" -> new UnservedMachine<>((MachineType<?, ?>) arguments[0], REASON);
            case "close" -> null;
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "no member (a client of the JDBC driver)";
            default -> throw new IllegalStateException(REASON);
        };
        return (AbsentMember)
                Proxy.newProxyInstance(AbsentMember.class.getClassLoader(), new Class<?>[] {AbsentMember.class}, calls);
    }
}
