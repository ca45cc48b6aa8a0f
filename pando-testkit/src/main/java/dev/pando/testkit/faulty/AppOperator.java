package dev.pando.testkit.faulty;

import dev.pando.testkit.fault.OperatorFaults;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Sets off the application's defects at the planned times, and plays an operator who responds, wisely or not. */
public final class AppOperator implements OperatorFaults.Operator {
    private static final long SECOND = 1_000_000_000;
    private static final long LOOK_NANOS = SECOND / 20;
    private static final int MAX_RESPONSES = 4;
    private static final int DEFECT_PER_MILLE = 350;

    final Procedures procedures;

    private final Deployment deployment;
    private final Site site;
    private final Traffic traffic;
    private final List<Trait> defects;
    private boolean isOver;

    private enum Action {
        SKIP,
        POSTPONE,
        RETIRE,
        RESTART,
        REPLACE,
        COMPACT,
        LEAD,
        BACK_UP,
        UPGRADE_ONE,
        UPGRADE_ALL,
        ROLL_BACK
    }

    public AppOperator(Deployment deployment, Traffic traffic) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.traffic = traffic;
        this.procedures = new Procedures(deployment, traffic);
        this.defects = Stream.of(
                        Trait.POISON,
                        Trait.DIVERGENCE,
                        Trait.FAILING_DEADLINE,
                        Trait.THROWING_HOOKS,
                        Trait.STALLS,
                        Trait.CORRUPTION)
                .filter(deployment::has)
                .toList();
    }

    /** Begins the first backup. */
    public void begin() {
        procedures.backUp(site.nodes().get(0));
    }

    /** Cancels the pending steps, and ends the troubles that pass by themselves. */
    public void end() {
        isOver = true;
        site.nodes().forEach(node -> deployment.process(node).endTroubles());
        site.nodes().forEach(Node::start);
    }

    @Override
    public List<SimulatedMachine> restartable() {
        return site.restartable();
    }

    @Override
    public boolean disaster(SeededRandom random, long lastsNanos) {
        if (random.nextBoolean()) {
            procedures.restore(random.oneOf(site.nodes()));
        } else {
            procedures.recover();
        }
        return true;
    }

    @Override
    public boolean act(SeededRandom random, long lastsNanos) {
        List<Node> serving = site.serving();
        if (serving.isEmpty()) {
            return false;
        }
        Node node = random.oneOf(serving);
        boolean isDefect = random.happens(DEFECT_PER_MILLE);
        if (isDefect && !defects.isEmpty()) {
            strike(random.oneOf(defects), node, random, lastsNanos);
            awaitHalt(random, random.nextInt(MAX_RESPONSES + 1), site.world.nowNanos() + 10 * SECOND);
        } else {
            take(random.oneOf(List.of(Action.values())), node, random);
        }
        return true;
    }

    private void strike(Trait defect, Node node, SeededRandom random, long lastsNanos) {
        site.note(node, "is where " + defect + " begins");
        int affected = random.nextBoolean() ? Command.ALL_MACHINES : random.nextInt() | Command.bitOf(node);
        switch (defect) {
            case POISON -> submit(node, Command.Kind.POISON, affected, random);
            case FAILING_DEADLINE -> submit(node, Command.Kind.TIMER, affected, random);
            case DIVERGENCE -> diverge(node, random);
            case THROWING_HOOKS -> breakHook(node, random, lastsNanos);
            case STALLS -> stall(random);
            case CORRUPTION -> deployment.process(node).corrupt(random);
            default -> throw new IllegalArgumentException(defect + " is not an event.");
        }
    }

    private void submit(Node node, Command.Kind kind, int affected, SeededRandom random) {
        CompletableFuture<?> unused = traffic.submit(node, Traffic.chooseLedger(random), kind, affected);
    }

    private void diverge(Node node, SeededRandom random) {
        if (site.nodes().size() < 3) {
            return; // no majority could show which member is wrong
        }
        Node victim = deployment.divergence.victim(node);
        submit(node, Command.Kind.DEPOSIT, Command.bitOf(victim), random);
        if (random.nextBoolean()) {
            later(random.nextLong(SECOND), () -> procedures.compact(victim));
        }
    }

    /** Stalls the leader's store, and sometimes those of all members. */
    private void stall(SeededRandom random) {
        boolean isEverywhere = random.happens(250);
        site.nodes(node -> isEverywhere || node.machine == site.leader())
                .forEach(node -> deployment.process(node).stall(random.nextLong(20 * SECOND)));
    }

    private void breakHook(Node node, SeededRandom random, long lastsNanos) {
        Hook hook = random.oneOf(List.of(Hook.values()));
        String message = "A defect in " + hook + ".";
        List<Throwable> failures = List.of(
                new IllegalStateException(message),
                new IOException(message),
                new AssertionError(message),
                new StackOverflowError(message));
        if (hook != Hook.FACTORY && hook != Hook.RESTORE) {
            procedures.compact(node);
        } else if (random.nextBoolean()) {
            procedures.restart(node);
        } else {
            submit(node, Command.Kind.POISON, Command.bitOf(node), random); // causes a rebuild
        }
        deployment.process(node).breakHook(hook, random.oneOf(failures), lastsNanos);
    }

    /** Responds to a halt as often as the status shows one, mostly with a skip, a postponement or a restart. */
    private void awaitHalt(SeededRandom random, int responses, long untilNanos) {
        if (responses == 0 || site.world.nowNanos() > untilNanos) {
            return;
        }
        List<Node> halted = site.nodes(node -> !HealthChecks.halts(node).isEmpty());
        if (halted.isEmpty()) {
            later(LOOK_NANOS, () -> awaitHalt(random, responses, untilNanos));
            return;
        }
        Action any = random.oneOf(List.of(Action.values()));
        Action response = random.oneOf(List.of(Action.SKIP, Action.SKIP, Action.POSTPONE, Action.RESTART, any, any));
        later(random.skewed(0, 2 * SECOND), () -> {
            take(response, random.oneOf(halted), random);
            awaitHalt(random, responses - 1, untilNanos);
        });
    }

    private void take(Action action, Node node, SeededRandom random) {
        site.note(node, "is where the operator begins " + action);
        switch (action) {
            case SKIP -> HealthChecks.halts(node).forEach(halt -> procedures.skip(node, halt.haltedIndex()));
            case POSTPONE -> {
                Duration delay = Duration.ofSeconds(random.nextInt(1, 20));
                HealthChecks.halts(node).forEach(halt -> procedures.postponeDeadline(node, halt.haltedIndex(), delay));
            }
            case RETIRE -> procedures.retireSpare(node);
            case RESTART -> procedures.restart(node);
            case REPLACE -> {
                if (procedures.canReplace(node)) {
                    procedures.replace(node);
                }
            }
            case COMPACT -> procedures.compact(node);
            case LEAD -> procedures.lead(node);
            case BACK_UP -> procedures.backUp(node);
            case UPGRADE_ONE -> procedures.deploy(node, deployment.publishRelease());
            case UPGRADE_ALL -> upgradeAll(random);
            case ROLL_BACK -> rollBack(node, random);
        }
    }

    /** Restarts the members with a new release, and sometimes rolls one back afterwards. */
    private void upgradeAll(SeededRandom random) {
        int release = deployment.publishRelease();
        long spanNanos = random.skewed(SECOND, 10 * SECOND);
        for (Node node : site.nodes()) {
            later(random.nextLong(spanNanos), () -> procedures.deploy(node, release));
        }
        if (random.nextBoolean()) {
            later(spanNanos + random.skewed(0, 5 * SECOND), () -> rollBack(random.oneOf(site.nodes()), random));
        }
    }

    /** Goes back one release, and forward again if the member then does not run. */
    private void rollBack(Node node, SeededRandom random) {
        int release = deployment.process(node).release;
        procedures.deploy(node, Math.max(0, release - 1));
        later(random.skewed(SECOND, 5 * SECOND), () -> {
            if (node.failure != null) {
                procedures.deploy(node, release);
            }
        });
    }

    private void later(long nanos, Runnable step) {
        site.world.time().schedule(nanos, () -> {
            if (!isOver) {
                step.run();
            }
        });
    }
}
