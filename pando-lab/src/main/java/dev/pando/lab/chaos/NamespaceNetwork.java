package dev.pando.lab.chaos;

import static dev.pando.lab.chaos.Commands.run;

import dev.pando.lab.process.MemberPlacement;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.ProgramCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Puts each member in its own network namespace, all attached to one bridge on which this process also has an address.
 * Exists only inside the run's {@link NamespaceSandbox} and disappears with it.
 *
 * <p>A link is blocked by sending its packets to an unused MAC address. They are dropped silently, as on a broken
 * cable, and the sender's kernel keeps retransmitting.
 */
final class NamespaceNetwork implements Network {
    private static final String PREFIX = "10.213.7.";
    private static final int OWN_HOST = 254;
    private static final int MAX_HOST = 250;
    private static final int PORT = 7001;
    private static final String BRIDGE = "pando0";
    private static final String UNUSED_MAC = "02:00:00:00:00:ff";

    private final ProgramCommand program;
    private final List<String> options;
    private final boolean canSlow;
    private final List<Cut> cuts = new ArrayList<>();
    private final List<Integer> slowed = new ArrayList<>();

    /** A blocked direction between two member numbers. */
    private record Cut(int from, int to) {}

    /**
     * Sets up the bridge.
     *
     * @param hasTls whether members use TLS; otherwise they run with {@code --insecure}
     */
    NamespaceNetwork(ProgramCommand program, boolean hasTls) throws IOException, InterruptedException {
        this.program = program;
        this.options = hasTls ? List.of() : List.of("--insecure");
        run("ip", "link", "set", "lo", "up");
        run("ip", "link", "add", BRIDGE, "type", "bridge");
        run("ip", "addr", "add", PREFIX + OWN_HOST + "/24", "dev", BRIDGE);
        run("ip", "link", "set", BRIDGE, "up");
        canSlow = netemWorks();
    }

    /** Tests for netem, which some kernels lack, and for the tc command. */
    private static boolean netemWorks() throws IOException, InterruptedException {
        try {
            Commands.Result result =
                    Commands.execute(List.of("tc", "qdisc", "add", "dev", BRIDGE, "root", "netem", "delay", "1ms"));
            if (result.exitCode() == 0) {
                run("tc", "qdisc", "del", "dev", BRIDGE, "root");
            }
            return result.exitCode() == 0;
        } catch (IOException e) {
            return false; // tc is not installed
        }
    }

    @Override
    public String label() {
        return "network namespaces" + (canSlow ? "" : ", without tc netem");
    }

    @Override
    public MemberPlacement placement(int number) throws IOException {
        String namespace = namespace(number);
        try {
            run("ip", "netns", "add", namespace);
            run("ip", "link", "add", link(number), "type", "veth", "peer", "name", "eth0", "netns", namespace);
            run("ip", "link", "set", link(number), "master", BRIDGE, "up");
            run("ip", "-n", namespace, "addr", "add", host(number) + "/24", "dev", "eth0");
            run("ip", "-n", namespace, "link", "set", "eth0", "up");
            run("ip", "-n", namespace, "link", "set", "lo", "up");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        List<String> inside = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        inside.addAll(program.prefix());
        return new MemberPlacement(host(number) + ":" + PORT, new ProgramCommand(inside), options);
    }

    @Override
    public String ownAddress() {
        return PREFIX + OWN_HOST + ":" + PORT;
    }

    @Override
    public boolean canCut() {
        return true;
    }

    @Override
    public void cut(MemberProcess from, MemberProcess to) throws IOException, InterruptedException {
        String namespace = namespace(from.number());
        run(
                "ip",
                "-n",
                namespace,
                "neigh",
                "replace",
                host(to.number()),
                "lladdr",
                UNUSED_MAC,
                "dev",
                "eth0",
                "nud",
                "permanent");
        cuts.add(new Cut(from.number(), to.number()));
    }

    @Override
    public boolean canSlow() {
        return canSlow;
    }

    @Override
    public void slow(MemberProcess member, Duration delay, Duration jitter, int lossPercent)
            throws IOException, InterruptedException {
        String namespace = namespace(member.number());
        run(
                "tc",
                "-n",
                namespace,
                "qdisc",
                "add",
                "dev",
                "eth0",
                "root",
                "netem",
                "delay",
                delay.toMillis() + "ms",
                jitter.toMillis() + "ms",
                "loss",
                lossPercent + "%");
        slowed.add(member.number());
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        for (Cut cut : cuts) {
            run("ip", "-n", namespace(cut.from()), "neigh", "del", host(cut.to()), "dev", "eth0");
        }
        cuts.clear();
        for (int number : slowed) {
            run("tc", "-n", namespace(number), "qdisc", "del", "dev", "eth0", "root");
        }
        slowed.clear();
    }

    @Override
    public void forget(MemberProcess member) throws IOException, InterruptedException {
        run("ip", "netns", "del", namespace(member.number()));
        cuts.removeIf(cut -> cut.from() == member.number());
        slowed.remove((Integer) member.number());
    }

    @Override
    public void close() {
        // everything is removed with the enclosing namespace
    }

    private static String namespace(int number) {
        return "m" + number;
    }

    private static String link(int number) {
        return "veth" + number;
    }

    /** The member's IP address. Addresses wrap around, reusing those of members that left long ago. */
    private static String host(int number) {
        return PREFIX + ((number - 1) % MAX_HOST + 1);
    }
}
