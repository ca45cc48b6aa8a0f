package dev.pando.core.scenario;

import static java.util.stream.Collectors.joining;

import dev.pando.core.HardState;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Ready.Persist;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Formats the Raft core's values for scripts. The testkit's {@code StepFormatter} must use the same notation. */
final class Notation {
    private Notation() {}

    static MemberId id(String name) {
        if (!name.matches("[A-Z]")) {
            throw new IllegalArgumentException("Expected a member from A to Z, but found '" + name + "'.");
        }
        return new MemberId(0, name.charAt(0) - 'A' + 1L);
    }

    static String name(MemberId id) {
        return String.valueOf((char) ('A' + id.low() - 1));
    }

    static String state(RaftCore core) {
        String role = core.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
        String terms = join(
                LongStream.rangeClosed(core.baseIndex() + 1, core.lastIndex()).mapToObj(core::termAt));
        return "=> " + name(core.self()) + " " + role + " term=" + core.term() + " commit=" + core.commitIndex()
                + field("base", core.baseIndex()) + field("log", terms)
                + (core.durableIndex() < core.lastIndex() ? " durable=" + core.durableIndex() : "");
    }

    static String message(Message message) {
        String term = " term=" + message.term();
        String text;
        if (message instanceof Message.VoteRequest m) {
            text = (m.pre() ? "request-pre-vote" : "request-vote") + term + " last=" + m.lastIndex() + "@"
                    + m.lastTerm() + (m.transfer() ? " transfer" : "");
        } else if (message instanceof Message.VoteResponse m) {
            text = (m.granted() ? "grant" : "deny") + (m.pre() ? "-pre-vote" : "-vote") + term;
        } else if (message instanceof Message.AppendRequest m) {
            text = "append" + term + " prev=" + m.previousIndex() + "@" + m.previousTerm()
                    + field("entries", entries(m.entries()))
                    + " commit=" + m.commitIndex() + field("round", m.round()) + (m.leaseFree() ? " lease-free" : "");
        } else if (message instanceof Message.AppendResponse m && m.success()) {
            text = "ack" + term + " match=" + m.index() + field("round", m.round());
        } else if (message instanceof Message.AppendResponse m) {
            text = "reject" + term + " prev=" + m.index() + " hint=" + m.hintIndex() + "@" + m.hintTerm()
                    + field("round", m.round());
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

    /** Returns one line for each piece of work in a Ready. */
    static List<String> ready(Ready ready) {
        List<String> lines = new ArrayList<>();
        if (ready.persist() != null) {
            lines.add(persist(ready.persist()));
        }
        ready.messages().forEach(message -> lines.add("send " + message(message)));
        ready.messagesAfterPersist().forEach(message -> lines.add("after-fsync " + message(message)));
        if (!ready.committed().isEmpty()) {
            lines.add("apply " + entries(ready.committed()));
        }
        ready.loads().forEach(load -> lines.add("load from=" + load.fromIndex() + " for=" + name(load.follower())));
        ready.fetches()
                .forEach(fetch -> lines.add("fetch index=" + fetch.minIndex() + " source=" + name(fetch.source())));
        ready.outcomes().forEach(outcome -> lines.add("outcome " + outcome(outcome)));
        return lines;
    }

    static String configuration(Configuration configuration) {
        return "configuration" + servers("voters", configuration.voters())
                + servers("outgoing", configuration.outgoing()) + servers("learners", configuration.learners())
                + servers("replicas", configuration.replicas());
    }

    private static String persist(Persist persist) {
        HardState state = persist.hardState();
        SnapshotPoint snapshot = persist.restart();
        return "persist" + (state == null ? "" : " term=" + state.term())
                + (state == null || state.vote() == null ? "" : " vote=" + name(state.vote()))
                + (snapshot == null ? "" : " snapshot=" + snapshot.index() + "@" + snapshot.term())
                + field("truncate-from", persist.truncateFrom()) + field("entries", entries(persist.entries()));
    }

    private static String outcome(Outcome outcome) {
        if (outcome instanceof Outcome.Proposed proposed) {
            return "proposed " + proposed.firstIndex() + "@" + proposed.term();
        } else if (outcome instanceof Outcome.ReadIndex read) {
            return "read index=" + read.index();
        } else if (outcome instanceof Outcome.Reconfiguring change) {
            return "reconfiguring " + change.index() + "@" + change.term() + (change.isJoint() ? " joint" : "");
        } else if (outcome instanceof Outcome.Transferring transfer) {
            return "transferring to=" + name(transfer.target());
        }
        return "rejected " + ((Outcome.Refused) outcome).reason();
    }

    private static String entries(List<LogEntry> entries) {
        return join(entries.stream().map(entry -> entry.index() + "@" + entry.term()));
    }

    private static String servers(String key, List<Server> servers) {
        return field(key, join(servers.stream().map(server -> name(server.id()))));
    }

    /** Formats a field that is omitted when it is zero or empty. */
    private static String field(String key, Object value) {
        return value.equals(0L) || value.equals("") ? "" : " " + key + "=" + value;
    }

    private static String join(Stream<?> values) {
        return values.map(String::valueOf).collect(joining(","));
    }
}
