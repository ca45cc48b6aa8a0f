package dev.pando.campaigns.faulty;

import dev.pando.campaigns.operator.OperatorFaults;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Triggers the defects of the simulated application, and plays the operator of its cluster.
 *
 * <p>{@link OperatorFaults} calls this class at the planned times, on the simulation's thread. An action either
 * triggers a defect (see {@link Trait}) or runs one of the {@link Procedures}. A defect may halt a state machine, which
 * then applies no more commands. The operator responds at random, so the response is often the wrong one.
 */
public final class AppOperator implements OperatorFaults.Operator {
    private static final long SECOND = 1_000_000_000;
    private static final long POLL_NANOS = SECOND / 20;
    private static final int MAX_RESPONSES = 4;
    private static final int DEFECT_PER_MILLE = 350;
    private static final int ALARM_RESPONSE_PER_MILLE = 400;
    private static final int STALL_EVERYWHERE_PER_MILLE = 250;
    private static final long MAX_STALL_NANOS = 20 * SECOND;
    private static final int MAX_POSTPONEMENT_SECONDS = 20;

    /** For how long after a defect the operator watches for halts. */
    private static final long WATCH_NANOS = 10 * SECOND;

    /** The actions in a run about rollouts. The manual permits all of them at any time. */
    private static final List<Action> PERMITTED = List.of(
            Action.ROLL_OUT,
            Action.ROLL_OUT,
            Action.ROLL_OUT,
            Action.RESTART,
            Action.REPLACE,
            Action.COMPACT,
            Action.LEAD,
            Action.BACK_UP,
            Action.REPLACE_STATE,
            Action.DISMISS_ALARM);

    /** The responses to an alarm. A rollout that is forced on must still activate no version. */
    private static final List<Action> ALARM_RESPONSES =
            List.of(Action.SETTLE_ALARM, Action.SETTLE_ALARM, Action.DISMISS_ALARM, Action.FORCE_ROLLOUT);

    final Procedures procedures;
    final Rollouts rollouts;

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
        ROLL_BACK,
        ROLL_OUT,
        FORCE_ROLLOUT,
        REPLACE_STATE,
        DISMISS_ALARM,
        SETTLE_ALARM
    }

    public AppOperator(Deployment deployment, Traffic traffic) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.traffic = traffic;
        this.procedures = new Procedures(deployment, traffic);
        this.rollouts = new Rollouts(deployment, procedures);
        this.defects = Trait.TRIGGERED.stream().filter(deployment::has).toList();
    }

    /** Begins the first backup. */
    public void begin() {
        procedures.backUp(site.nodes().get(0));
    }

    /** Cancels the pending steps, ends all stalls and broken hooks, and starts the nodes that are down. */
    public void end() {
        isOver = true;
        rollouts.end();
        deployment.nodes().forEach(node -> deployment.process(node).endTroubles());
        site.nodes().forEach(Node::start);
    }

    @Override
    public List<SimulatedMachine> restartable() {
        return site.restartable();
    }

    @Override
    public boolean disaster(SeededRandom random, long lastsNanos) {
        boolean usesBackup = random.nextBoolean();
        if (usesBackup) {
            Node first = random.oneOf(site.nodes());
            procedures.restore(first);
        } else {
            procedures.recover();
        }
        return true;
    }

    @Override
    public boolean act(SeededRandom random, long lastsNanos) {
        List<Node> serving = deployment.serving();
        if (serving.isEmpty()) {
            return false;
        }
        Node node = random.oneOf(serving);
        boolean isDefect = random.happens(DEFECT_PER_MILLE);
        boolean noticesAlarm = random.happens(ALARM_RESPONSE_PER_MILLE);
        if (noticesAlarm && !deployment.alarms.shown().isEmpty()) {
            take(random.oneOf(ALARM_RESPONSES), node, random);
        } else if (isDefect && !defects.isEmpty()) {
            Trait defect = random.oneOf(defects);
            trigger(defect, node, random, lastsNanos);
            int responses = random.nextInt(MAX_RESPONSES + 1);
            respondToHalts(random, responses, site.world.nowNanos() + WATCH_NANOS);
        } else {
            Action action = random.oneOf(deployment.isAboutRollouts ? PERMITTED : List.of(Action.values()));
            take(action, node, random);
        }
        return true;
    }

    private void trigger(Trait defect, Node node, SeededRandom random, long lastsNanos) {
        site.note(node, "is where " + defect + " begins");
        int affected = chooseAffectedMachines(node, random);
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

    /** Returns a mask for {@link Command#affected}: all machines, or the node's and a random set of others. */
    private static int chooseAffectedMachines(Node node, SeededRandom random) {
        boolean affectsAll = random.nextBoolean();
        if (affectsAll) {
            return Command.ALL_MACHINES;
        }
        int randomMachines = random.nextInt();
        return randomMachines | Command.bitOf(node);
    }

    private void submit(Node node, Command.Kind kind, int affected, SeededRandom random) {
        String ledger = Traffic.chooseLedger(random);
        CompletableFuture<?> unused = traffic.submit(node, ledger, kind, affected);
    }

    /** Gives one member a wrong state, and sometimes asks that member to take a snapshot soon afterwards. */
    private void diverge(Node node, SeededRandom random) {
        Node victim = deployment.divergence.chooseVictim(node);
        submit(node, Command.Kind.DEPOSIT, Command.bitOf(victim), random);
        boolean takesSnapshot = random.nextBoolean();
        if (takesSnapshot) {
            long delayNanos = random.nextLong(SECOND);
            later(delayNanos, () -> procedures.compact(victim));
        }
    }

    /** Stalls the leader's store, and sometimes those of all members. */
    private void stall(SeededRandom random) {
        boolean isEverywhere = random.happens(STALL_EVERYWHERE_PER_MILLE);
        List<Node> victims = site.nodes(node -> isEverywhere || node.machine == site.leader());
        for (Node victim : victims) {
            long stallNanos = random.nextLong(MAX_STALL_NANOS);
            deployment.process(victim).stall(stallNanos);
        }
    }

    private void breakHook(Node node, SeededRandom random, long lastsNanos) {
        Hook hook = random.oneOf(List.of(Hook.values()));
        String message = "A defect in " + hook + ".";
        List<Throwable> failures = List.of(
                new IllegalStateException(message),
                new IOException(message),
                new AssertionError(message),
                new StackOverflowError(message));
        provokeCall(hook, node, random);
        Throwable failure = random.oneOf(failures);
        deployment.process(node).breakHook(hook, failure, lastsNanos);
    }

    /** A member calls some hooks only for a snapshot or for a new instance, so this method gives it a reason. */
    private void provokeCall(Hook hook, Node node, SeededRandom random) {
        boolean needsNewInstance = hook == Hook.FACTORY || hook == Hook.RESTORE;
        if (!needsNewInstance) {
            procedures.compact(node);
            return;
        }
        boolean restarts = random.nextBoolean();
        if (restarts) {
            procedures.restart(node);
        } else {
            // After a command has thrown, the member rebuilds the state in a new instance.
            submit(node, Command.Kind.POISON, Command.bitOf(node), random);
        }
    }

    /**
     * Polls until a member has halted, and then responds, mostly with a skip, a postponement or a restart. Repeats that
     * until the responses or the time are used up.
     */
    private void respondToHalts(SeededRandom random, int responsesLeft, long untilNanos) {
        if (responsesLeft == 0 || site.world.nowNanos() > untilNanos) {
            return;
        }
        List<Node> halted = site.nodes(node -> !HealthChecks.halts(node).isEmpty());
        if (halted.isEmpty()) {
            later(POLL_NANOS, () -> respondToHalts(random, responsesLeft, untilNanos));
            return;
        }
        Action anyAction = random.oneOf(List.of(Action.values()));
        Action response =
                random.oneOf(List.of(Action.SKIP, Action.SKIP, Action.POSTPONE, Action.RESTART, anyAction, anyAction));
        long reactionNanos = random.skewed(0, 2 * SECOND);
        later(reactionNanos, () -> {
            Node target = random.oneOf(halted);
            take(response, target, random);
            respondToHalts(random, responsesLeft - 1, untilNanos);
        });
    }

    private void take(Action action, Node node, SeededRandom random) {
        site.note(node, "is where the operator begins " + action);
        switch (action) {
            case SKIP -> HealthChecks.halts(node).forEach(halt -> procedures.skip(node, halt.haltedIndex()));
            case POSTPONE -> {
                int delaySeconds = random.nextInt(1, MAX_POSTPONEMENT_SECONDS);
                Duration delay = Duration.ofSeconds(delaySeconds);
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
            case UPGRADE_ONE -> {
                int release = deployment.publishRelease();
                procedures.deploy(node, release);
            }
            case UPGRADE_ALL -> upgradeAll(random);
            case ROLL_BACK -> rollBack(node, random);
            case ROLL_OUT -> rollouts.begin(random);
            case FORCE_ROLLOUT -> rollouts.force();
            case REPLACE_STATE -> replaceState(node, random);
            case DISMISS_ALARM -> procedures.dismissAlarm(node);
            case SETTLE_ALARM -> settleAlarm(random);
        }
    }

    /** Follows the manual: rolls back or fixes the wrong member's release, and then replaces that member's state. */
    private void settleAlarm(SeededRandom random) {
        Node victim = deployment.divergence.victim();
        if (victim == null) {
            return;
        }
        rollouts.end();
        boolean rollsBack = random.nextBoolean();
        if (rollsBack) {
            rollBack(victim, random);
        } else {
            procedures.deploy(victim, deployment.publishRelease());
        }
        later(random.skewed(POLL_NANOS, 5 * SECOND), () -> replaceState(victim, random));
    }

    /** Replaces a node's state. A second operator may do the same meanwhile, or a member may be restarted. */
    private void replaceState(Node target, SeededRandom random) {
        LocalMember member = target.machine.member();
        if (member == null) {
            return;
        }
        Runnable request = () -> procedures.replaceState(
                random.oneOf(deployment.nodes()), member.self().id());
        Runnable restart = () -> procedures.restart(random.oneOf(site.nodes()));
        request.run();
        later(random.skewed(POLL_NANOS / 10, 2 * SECOND), random.oneOf(List.of(request, restart, () -> {}, () -> {})));
    }

    /** Restarts the members with a new release, and sometimes rolls one back afterwards. */
    private void upgradeAll(SeededRandom random) {
        int release = deployment.publishRelease();
        long spanNanos = random.skewed(SECOND, 10 * SECOND);
        for (Node node : site.nodes()) {
            long delayNanos = random.nextLong(spanNanos);
            later(delayNanos, () -> procedures.deploy(node, release));
        }
        boolean rollsBack = random.nextBoolean();
        if (rollsBack) {
            long delayNanos = spanNanos + random.skewed(0, 5 * SECOND);
            later(delayNanos, () -> {
                Node node = random.oneOf(site.nodes());
                rollBack(node, random);
            });
        }
    }

    /** Goes back one release, and forward again if the member then does not run. */
    private void rollBack(Node node, SeededRandom random) {
        int release = deployment.process(node).release;
        procedures.deploy(node, Math.max(0, release - 1));
        long reactionNanos = random.skewed(SECOND, 5 * SECOND);
        later(reactionNanos, () -> {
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
