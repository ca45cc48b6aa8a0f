package dev.pando.host.mux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.host.mux.MuxWorld.Node;
import dev.pando.host.mux.MuxWorld.Pair;
import dev.pando.internal.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The heartbeat of a pair of hosts, as channels see it. */
final class HostSilenceTest {
    private static final long MS = 1_000_000;

    private final MuxWorld world = new MuxWorld(1);
    private final Node a = world.host("a", 1);
    private final Node b = world.host("b", 2);
    private final List<String> woken = new ArrayList<>();

    private Channel watched(String group, long ms) {
        Channel channel = world.pair(a, b, group).near().channel();
        channel.onHostSilent(ms * MS, () -> woken.add(group + " after " + channel.hostSilentNanos() / MS));
        return channel;
    }

    @Test
    void aHungDiskWakesEachChannelOnceAtItsOwnTime() {
        watched("late", 900);
        Channel early = watched("early", 450);
        watched("closed", 300).close();
        watched("replaced", 200).onHostSilent(700 * MS, () -> woken.add("replacement"));
        world.runMs(10_000);
        assertThat(woken).isEmpty();
        assertThat(early.hostSilentNanos()).isLessThan(102 * MS);
        b.isDiskStalled = true;
        world.runMs(10_000);
        assertThat(woken).containsExactly("early after 450", "replacement", "late after 900");
        assertThat(early.send(0, MuxWorld.HEARTBEAT)).isTrue();
        b.isDiskStalled = false;
        world.runMs(102);
        assertThat(early.hostSilentNanos()).isLessThan(102 * MS);
    }

    @Test
    void aHostWhosePoolHasStoppedIsSilentEvenIfItsReadersRespond() {
        watched("g", 500);
        Pair busy = world.pair(a, b, "busy");
        b.loop.close();
        for (int i = 0; i < 10; i++) {
            busy.far().send(MuxWorld.HEARTBEAT);
            world.runMs(100);
        }
        assertThat(woken).containsExactly("g after 500");
    }

    @Test
    void aBriefOutageWakesNoGroup() {
        watched("g", 500);
        world.network.cutBoth("a", "b");
        world.runMs(300);
        world.network.healAll();
        world.runMs(5_000);
        assertThat(woken).isEmpty();
    }

    @Test
    void idleChannelsAddNoTasks() {
        for (int i = 0; i < 500; i++) {
            watched("g" + i, 500);
        }
        world.runMs(5_000);
        int tasks = 0;
        long end = world.scheduler.nowNanos() + 1_000 * MS;
        while (world.scheduler.nextNanos() < end && world.scheduler.runNext()) {
            tasks++;
        }
        assertThat(tasks)
                .as("two ticks and two deliveries per 100 ms, and one timer")
                .isBetween(40, 44);
    }

    @Test
    void aClientIsNeverSilent() {
        Pair pair = world.pair(world.client("client"), b, "g");
        pair.far().channel().onHostSilent(MS, () -> woken.add("g"));
        world.runMs(5_000);
        assertThat(pair.far().channel().hostSilentNanos()).isZero();
        assertThat(woken).isEmpty();
    }
}
