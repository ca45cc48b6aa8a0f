package dev.pando.runtime.local;

import dev.pando.Appended;
import dev.pando.ClientSession;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.OutcomeUnknownException;
import dev.pando.Queries;
import dev.pando.QueryType;
import dev.pando.RaftException;
import dev.pando.internal.argument.Payloads;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Futures;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.Commands;
import dev.pando.runtime.node.ProxiedAppend;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@link ClientSession} of a member in this process: the application appends through it on behalf of one of its own
 * clients, and chooses the sequence numbers. Called by any thread.
 */
final class LocalClientSession implements ClientSession {
    private static final Pattern ID = Pattern.compile("([0-9a-f]{16})-([1-9][0-9]{0,17})");

    private final Member member;
    private final LocalSessions sessions;
    private final long session;
    private final long opened;

    /** @param opened the index of the entry that opened the session */
    LocalClientSession(Member member, LocalSessions sessions, long session, long opened) {
        this.member = member;
        this.sessions = sessions;
        this.session = session;
        this.opened = opened;
    }

    static LocalClientSession parse(Member member, LocalSessions sessions, String id) {
        Matcher matcher = ID.matcher(id);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + (id.length() > 50 ? id.substring(0, 50) + "…" : id)
                    + "' is not a valid session id. Use the id returned when the session was opened: 16"
                    + " hexadecimal digits, a dash and a number.");
        }
        return new LocalClientSession(
                member, sessions, Long.parseUnsignedLong(matcher.group(1), 16), Long.parseLong(matcher.group(2)));
    }

    @Override
    public String id() {
        return String.format(Locale.ROOT, "%016x-%d", session, opened);
    }

    @Override
    public CompletableFuture<Void> renew() {
        return sessions.submit(new ProxiedAppend(session, opened, 0, null, List.of()))
                .thenApply(nothing -> null);
    }

    @Override
    public CompletableFuture<Void> end() {
        return sessions.submit(ProxiedAppend.closing(session, opened)).thenApply(nothing -> null);
    }

    @Override
    public CompletableFuture<List<Appended>> append(long firstNumber, List<byte[]> payloads) {
        checkPayloads(firstNumber, payloads);
        return sessions.submit(new ProxiedAppend(session, opened, firstNumber, null, Payloads.copyOfAll(payloads)))
                .thenApply(
                        outcomes -> outcomes.stream().map(Appended.class::cast).toList());
    }

    @Override
    public CompletableFuture<Boolean> isReused(long firstNumber, List<byte[]> payloads) {
        checkPayloads(firstNumber, payloads);
        return sessions.isReused(new ReuseCheck.Request(session, opened, firstNumber, 0, Payloads.copyOfAll(payloads)));
    }

    @Override
    public <C> CompletableFuture<Boolean> isReused(long number, MachineType<C, ?> type, C command) {
        checkNumber(number);
        List<byte[]> payloads = List.of(Commands.encode(type, command));
        return sessions.isReused(new ReuseCheck.Request(session, opened, number, type.id(), payloads));
    }

    private static void checkPayloads(long firstNumber, List<byte[]> payloads) {
        checkNumber(firstNumber);
        if (payloads.isEmpty() || payloads.size() > REMEMBERED) {
            throw new IllegalArgumentException(
                    "An append in a session must have 1 to " + REMEMBERED + " payloads, not " + payloads.size() + ".");
        }
    }

    private static void checkNumber(long number) {
        if (number < 1) {
            throw new IllegalArgumentException("Sequence numbers start at 1, not " + number + ".");
        }
    }

    @Override
    public <C, R> Machine<C, R> machine(MachineType<C, R> type, long firstNumber) {
        checkNumber(firstNumber);
        return new Numbered<>(member.machine(type), new AtomicLong(firstNumber));
    }

    /** Omits the id, with which anyone could use the session. */
    @Override
    public String toString() {
        return "ClientSession[openedIndex=" + opened + "]";
    }

    /** A state machine handle whose commands use this session's sequence numbers. */
    private final class Numbered<C, R> implements Machine<C, R> {
        private final Machine<C, R> machine;
        private final AtomicLong next;

        private Numbered(Machine<C, R> machine, AtomicLong next) {
            this.machine = machine;
            this.next = next;
        }

        @Override
        public MachineType<C, R> type() {
            return machine.type();
        }

        @Override
        public R submit(C command) {
            return submit(command, ChronoUnit.FOREVER.getDuration()); // the future fails at the append timeout
        }

        @Override
        public R submit(C command, Duration timeout) {
            sessions.guard().check();
            long timeoutMs = Timeouts.toMillis(timeout);
            String remedy = " The command may still take effect. Send it again under the same sequence number.";
            return Futures.await(
                    submitAsync(command),
                    timeoutMs,
                    () -> new OutcomeUnknownException("No response arrived within " + timeoutMs + " ms." + remedy),
                    e -> new OutcomeUnknownException("The thread was interrupted." + remedy, e));
        }

        @Override
        public CompletableFuture<R> submitAsync(C command) {
            byte[] encoded = Commands.encode(type(), command);
            RaftException tooLarge = sessions.checkSize(encoded.length);
            RaftException invalid = tooLarge != null ? tooLarge : sessions.checkCommand(type(), encoded);
            if (invalid != null) {
                return CompletableFuture.failedFuture(invalid); // the sequence number stays unused for the next command
            }
            Function<List<Object>, R> result =
                    outcomes -> CommandOutcome.decode((byte[]) outcomes.get(0), type().results())
                            .get();
            return sessions.submit(new ProxiedAppend(session, opened, next.getAndIncrement(), type(), List.of(encoded)))
                    .thenApply(result);
        }

        @Override
        public R read(C query) {
            return machine.read(query);
        }

        @Override
        public R read(C query, Consistency consistency) {
            return machine.read(query, consistency);
        }

        @Override
        public CompletableFuture<R> readAsync(C query, Consistency consistency) {
            return machine.readAsync(query, consistency);
        }

        @Override
        public R read(C query, Consistency consistency, Duration timeout) {
            return machine.read(query, consistency, timeout);
        }

        @Override
        public Optional<R> await(C query, Duration timeout) {
            return machine.await(query, timeout);
        }

        @Override
        public CompletableFuture<Optional<R>> awaitAsync(C query, Duration timeout) {
            return machine.awaitAsync(query, timeout);
        }

        @Override
        public <Q, A> Queries<Q, A> queries(QueryType<Q, A> type) {
            return machine.queries(type);
        }

        @Override
        public String toString() {
            return machine + " in " + LocalClientSession.this;
        }
    }
}
