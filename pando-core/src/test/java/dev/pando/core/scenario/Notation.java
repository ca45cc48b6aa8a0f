package dev.pando.core.scenario;

import static java.util.stream.Collectors.joining;

import dev.pando.core.HardState;
import dev.pando.core.Outcome;
import dev.pando.core.RaftCore;
import dev.pando.core.Ready;
import dev.pando.core.Ready.Persist;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Formats the Raft core's values as the output lines of a {@link Script}. Members are letters, {@code A>B} is a message
 * from A to B, and {@code 3@2} is index 3 in term 2. {@code scenarios/README.txt} describes the rest. The testkit's
 * {@code StepFormatter} must use the same notation.
 */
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
        String durable = core.durableIndex() < core.lastIndex() ? " durable=" + core.durableIndex() : "";
        return "=> " + name(core.self()) + " " + role + " term=" + core.term() + " commit=" + core.commitIndex()
                + field("base", core.baseIndex()) + field("log", terms) + durable;
    }

    static String message(Message message) {
        String term = " term=" + message.term();
        String text;
        if (message instanceof Message.VoteRequest m) {
            String verb = m.pre() ? "request-pre-vote" : "request-vote";
            text = verb + term + position("last", m.lastIndex(), m.lastTerm()) + flag("transfer", m.transfer());
        } else if (message instanceof Message.VoteResponse m) {
            String verb = m.granted() ? "grant" : "deny";
            String ballot = m.pre() ? "-pre-vote" : "-vote";
            text = verb + ballot + term;
        } else if (message instanceof Message.AppendRequest m) {
            text = "append" + term + position("prev", m.previousIndex(), m.previousTerm())
                    + field("entries", entries(m.entries()))
                    + " commit=" + m.commitIndex() + field("round", m.round()) + flag("lease-free", m.leaseFree());
        } else if (message instanceof Message.AppendResponse m && m.success()) {
            text = "ack" + term + " match=" + m.index() + field("round", m.round());
        } else if (message instanceof Message.AppendResponse m) {
            text = "reject" + term + " prev=" + m.index() + position("hint", m.hintIndex(), m.hintTerm())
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
        StringBuilder line = new StringBuilder("persist");
        HardState state = persist.hardState();
        if (state != null) {
            line.append(" term=").append(state.term());
            if (state.vote() != null) {
                line.append(" vote=").append(name(state.vote()));
            }
        }
        SnapshotPoint snapshot = persist.restart();
        if (snapshot != null) {
            line.append(position("snapshot", snapshot.index(), snapshot.term()));
        }
        line.append(field("truncate-from", persist.truncateFrom()));
        line.append(field("entries", entries(persist.entries())));
        return line.toString();
    }

    private static String outcome(Outcome outcome) {
        if (outcome instanceof Outcome.Proposed proposed) {
            return "proposed " + proposed.firstIndex() + "@" + proposed.term();
        } else if (outcome instanceof Outcome.ReadIndex read) {
            return "read index=" + read.index();
        } else if (outcome instanceof Outcome.Reconfiguring change) {
            return "reconfiguring " + change.index() + "@" + change.term() + flag("joint", change.isJoint());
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

    private static String position(String key, long index, long term) {
        return " " + key + "=" + index + "@" + term;
    }

    private static String flag(String word, boolean isSet) {
        return isSet ? " " + word : "";
    }

    private static String join(Stream<?> values) {
        return values.map(String::valueOf).collect(joining(","));
    }
}
