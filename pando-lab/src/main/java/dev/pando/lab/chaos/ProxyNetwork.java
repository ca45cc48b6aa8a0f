package dev.pando.lab.chaos;

import dev.pando.lab.chaos.proxy.Caller;
import dev.pando.lab.chaos.proxy.Direction;
import dev.pando.lab.chaos.proxy.FaultProxy;
import dev.pando.lab.process.MemberPlacement;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.ProgramCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/**
 * A loopback network with a {@link FaultProxy} in front of each member. All connections to a member go through its
 * proxy, which can block or delay traffic in either direction. Needs no privileges.
 */
final class ProxyNetwork implements Network {
    private final ProgramCommand program;
    private final Random random;
    private final boolean hasTls;
    /** The proxies, by member number. */
    private final Map<Integer, FaultProxy> proxies = new HashMap<>();

    private final List<Hold> holds = new ArrayList<>();
    private final Set<FaultProxy> slowed = new HashSet<>();

    private record Hold(FaultProxy proxy, Caller caller, Direction direction) {}

    /**
     * @param random the random source for delays
     * @param hasTls whether members use TLS, in which case a proxy cannot identify callers
     */
    ProxyNetwork(ProgramCommand program, Random random, boolean hasTls) {
        this.program = program;
        this.random = random;
        this.hasTls = hasTls;
    }

    @Override
    public String label() {
        return "loopback, with a relay before each member";
    }

    @Override
    public MemberPlacement placement(int number) throws IOException {
        String address = MemberProcess.freeAddress();
        FaultProxy proxy = new FaultProxy(random);
        proxy.forwardTo(address);
        proxies.put(number, proxy);
        return new MemberPlacement(address, program, List.of("--advertise", proxy.address()));
    }

    @Override
    public String ownAddress() {
        return "127.0.0.1:0";
    }

    @Override
    public boolean canCut() {
        return !hasTls;
    }

    /** Blocks the direction at both proxies, because either member may have opened a connection. */
    @Override
    public void cut(MemberProcess from, MemberProcess to) {
        hold(proxy(to), Caller.member(from.id()), Direction.TO_MEMBER);
        hold(proxy(from), Caller.member(to.id()), Direction.FROM_MEMBER);
    }

    private void hold(FaultProxy proxy, Caller caller, Direction direction) {
        proxy.hold(caller, direction);
        holds.add(new Hold(proxy, caller, direction));
    }

    @Override
    public boolean canSlow() {
        return true;
    }

    /** Also delays the traffic that the member receives. */
    @Override
    public void slow(MemberProcess member, Duration delay, Duration jitter, int lossPercent) {
        FaultProxy proxy = proxy(member);
        proxy.delay(delay, jitter, lossPercent);
        slowed.add(proxy);
    }

    @Override
    public void heal() {
        holds.forEach(hold -> hold.proxy().release(hold.caller(), hold.direction()));
        holds.clear();
        slowed.forEach(proxy -> proxy.delay(Duration.ZERO, Duration.ZERO, 0));
        slowed.clear();
    }

    @Override
    public void forget(MemberProcess member) {
        FaultProxy proxy = Objects.requireNonNull(proxies.remove(member.number()));
        holds.removeIf(hold -> hold.proxy() == proxy);
        slowed.remove(proxy);
        proxy.close();
    }

    @Override
    public void close() {
        proxies.values().forEach(FaultProxy::close);
        proxies.clear();
    }

    private FaultProxy proxy(MemberProcess member) {
        return Objects.requireNonNull(proxies.get(member.number()), () -> "no proxy for " + member);
    }
}
