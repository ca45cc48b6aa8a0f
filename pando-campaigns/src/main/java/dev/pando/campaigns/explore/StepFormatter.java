package dev.pando.campaigns.explore;

import static java.util.stream.Collectors.joining;

import dev.pando.core.RaftCore;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.testkit.Violation;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Formats a counterexample as a script that {@code ScenarioTest} in pando-core can replay. Members are named A, B, C
 * and so on. States and messages must read as they do in that test's {@code Notation}.
 */
final class StepFormatter {
    private final ClusterModel model;
    private final Bounds bounds;

    StepFormatter(ClusterModel model) {
        this.model = model;
        bounds = model.cluster.bounds;
    }

    /** Returns the commands that reach the initial state. */
    String setUp() {
        String all = join(IntStream.range(0, bounds.members()).mapToObj(StepFormatter::name));
        String members = switch (bounds.start()) {
            case BLANK -> "blank=" + all;
            case JOINING -> "voters=" + all.replaceFirst(",(.)$", " blank=$1");
            case REPLICATED -> "voters=" + all.replaceFirst(",(.)$", " replicas=$1");
            case FORMED, LED, UNEQUAL_LOGS -> "voters=" + all;
        };
        String cluster = "cluster " + members + " window=" + bounds.window() + " request-bytes="
                + bounds.bytesPerRequest() + (bounds.preVote() ? "" : " no-pre-vote")
                + (bounds.announces() ? " announce" : "") + " restart-timers\n";
        if (bounds.start() == Start.UNEQUAL_LOGS) {
            return cluster + "disk A term=2 vote=A log=1,2,2\ndisk B term=3 vote=C\ndisk C term=3 vote=C log=1,3\n";
        }
        return cluster + (bounds.start().isLed() ? "elect A\n" : "");
    }

    /** Returns a step's command, followed by the member's resulting state and the messages that it sends. */
    String of(int actor, int action, LocalStep step) {
        return of(actor, action) + "\n" + state(model.locals.get(step.next()).core)
                + IntStream.of(step.sent())
                        .mapToObj(sent -> "\n   send " + message(model.messages.get(sent)))
                        .collect(joining());
    }

    String of(Violation violation) {
        return "# VIOLATED: " + violation.what() + ": " + violation.detail();
    }

    /** Returns the command for an action on a member. */
    String of(int actor, int action) {
        int argument = Action.argument(action);
        String member = name(actor);
        String duplicate = bounds.network() == Network.REPEATING ? " duplicate" : "";
        String reconfigure = "reconfigure " + member + " force ";
        String first = name(Action.first(argument));
        String second = name(Action.second(argument));
        return switch (Action.kind(action)) {
            case DELIVER -> "deliver " + message(model.messages.get(argument)) + duplicate;
            case DELIVER_LATE -> "deliver " + message(model.messages.get(argument)) + duplicate + " late";
            case CAMPAIGN -> "campaign " + member;
            case HEARTBEAT -> "tick " + member;
            case PROPOSE -> "propose " + member;
            case READ -> "read " + member;
            case LEASE_READ, FORWARDED_READ -> "confirmed-read " + member;
            case UNREACHABLE -> "unreachable " + member + " peer=" + name(argument);
            case FINISH_WRITES -> "fsync " + member + " writes=" + argument;
            case FINISH_LOAD -> "load " + member;
            case COMPACT -> "compact " + member;
            case FETCH -> "fetch " + member + " index=" + model.cluster.logs.length(argument);
            case CRASH ->
                "crash " + member
                        + (argument == 0 ? "" : argument == 1 ? " keep-vote" : " keep-entries=" + (argument - 2));
            case FOUND -> "bootstrap " + member;
            case ADD_LEARNER -> reconfigure + "add=" + name(argument);
            case REMOVE -> reconfigure + "remove=" + name(argument);
            case REMOVE_TWO -> reconfigure + "remove=" + first + "," + second;
            case SWAP -> reconfigure + "promote=" + first + " remove=" + second;
            case EXCHANGE -> reconfigure + "promote=" + first + " demote=" + second;
        };
    }

    private static String state(RaftCore core) {
        String role = core.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
        String terms = join(
                LongStream.rangeClosed(core.baseIndex() + 1, core.lastIndex()).mapToObj(core::termAt));
        return "=> " + name(core.self()) + " " + role + " term=" + core.term() + " commit=" + core.commitIndex()
                + field("base", core.baseIndex()) + field("log", terms)
                + (core.durableIndex() < core.lastIndex() ? " durable=" + core.durableIndex() : "");
    }

    private static String message(Message message) {
        String term = " term=" + message.term();
        String text;
        if (message instanceof Message.VoteRequest m) {
            text = (m.pre() ? "request-pre-vote" : "request-vote") + term + " last=" + m.lastIndex() + "@"
                    + m.lastTerm() + (m.transfer() ? " transfer" : "");
        } else if (message instanceof Message.VoteResponse m) {
            text = (m.granted() ? "grant" : "deny") + (m.pre() ? "-pre-vote" : "-vote") + term;
        } else if (message instanceof Message.AppendRequest m) {
            text = "append" + term + " prev=" + m.previousIndex() + "@" + m.previousTerm()
                    + field("entries", join(m.entries().stream().map(entry -> entry.index() + "@" + entry.term())))
                    + " commit=" + m.commitIndex() + field("round", m.round()) + (m.leaseFree() ? " lease-free" : "");
        } else if (message instanceof Message.AppendResponse m && m.success()) {
            text = "ack" + term + " match=" + m.index() + field("round", m.round());
        } else if (message instanceof Message.AppendResponse m) {
            text = "reject" + term + " prev=" + m.index() + " hint=" + m.hintIndex() + "@" + m.hintTerm()
                    + field("round", m.round());
        } else if (message instanceof Message.Synced m) {
            text = "synced" + term + " index=" + m.index() + field("round", m.round());
        } else if (message instanceof Message.InstallRequest m) {
            text = "install" + term + " index=" + m.index() + " source=" + name(m.source());
        } else if (message instanceof Message.Removed m) {
            text = "removed" + term + " index=" + m.index();
        } else if (message instanceof Message.Lacking m) {
            text = "lacking" + term + " index=" + m.index();
        } else {
            text = (message instanceof Message.Inquiry ? "inquiry" : "timeout-now") + term;
        }
        return name(message.from()) + ">" + name(message.to()) + " " + text;
    }

    private static String name(MemberId id) {
        return name(Cluster.number(id));
    }

    private static String name(int member) {
        return String.valueOf((char) ('A' + member));
    }

    /** Formats a field that is omitted when it is zero or empty. */
    private static String field(String key, Object value) {
        return value.equals(0L) || value.equals("") ? "" : " " + key + "=" + value;
    }

    private static String join(Stream<?> values) {
        return values.map(String::valueOf).collect(joining(","));
    }
}
