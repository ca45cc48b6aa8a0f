package dev.pando.jdbc.internal.client;

import dev.pando.jdbc.internal.connection.BriefSpin;
import dev.pando.jdbc.internal.connection.CallLimits;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.jdbc.internal.connection.Errors;
import dev.pando.jdbc.internal.transaction.Caller;
import dev.pando.jdbc.internal.transaction.Caller.Stop;
import dev.pando.jdbc.internal.wire.Ending;
import dev.pando.jdbc.internal.wire.ErrorCodec;
import dev.pando.jdbc.internal.wire.Fields;
import dev.pando.jdbc.internal.wire.Operation;
import dev.pando.jdbc.internal.wire.SessionChannel;
import dev.pando.jdbc.internal.wire.ValueReader;
import dev.pando.jdbc.internal.wire.ValueWriter;
import dev.pando.sqlite.internal.changes.DateSettings;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of one session. It sends each request with the notices that have accumulated, and waits for the
 * response within the {@link CallLimits} of the running JDBC call. One thread uses it at a time.
 *
 * <p>After any failure of the network, the two ends may disagree on their place in the streams. The session then closes
 * its connection, and never reconnects.
 */
final class ClientSession implements SessionChannel.Waits {
    /** Notices are sent without a request once they have this size. */
    private static final int MAX_QUEUED_BYTES = 4 << 10;

    private static final int TOUCHES_PER_LEASE = 8;

    /** Far below the time after which an unused snapshot ends. */
    private static final long MAX_TOUCH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long TIMEOUT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long {@link #close} waits for the member to free the connection's lock and capacity. */
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    final CallLimits limits;
    final MemberLink link;

    private final MemberLinks links;
    private final SessionChannel channel;
    private final ValueReader in;
    private final ValueWriter out;
    private final BriefSpin spin;

    private Phase phase = Phase.CONNECTING;
    private DateSettings dates = DateSettings.DEFAULT;
    private long touchIntervalNanos;
    private long touchedNanos;

    /** The number of the latest JDBC call that has sent a request. */
    private long call;

    /** Whether the running JDBC call has sent no request yet. */
    private boolean isCallNew;

    /** The strongest signal that was sent for the latest {@link #call}. */
    private Stop signalled = Stop.NONE;

    private int commitsInCall;

    /** The result whose rows the latest response is still delivering; null if that response has been read. */
    private @Nullable RemoteRows streaming;

    /** Why the member takes no further request after its latest response; null if it does. */
    private @Nullable Ending announcedEnding;

    private enum Phase {
        CONNECTING,
        OPEN,
        /** Like {@link #OPEN}, while unwanted rows are skipped. */
        DISCARDING,
        /** The member has not responded in time. */
        UNRESPONSIVE
    }

    /** Writes the fields of an operation. */
    interface Request {
        Request EMPTY = _ -> {};

        void write(ValueWriter out) throws IOException;
    }

    /** Reads the body of a response. */
    interface Response<T extends @Nullable Object> {
        T read(ValueReader in) throws IOException;
    }

    /** What may have happened if a request gets no response. */
    enum Risk {
        NONE,
        MAY_COMMIT
    }

    /** Ends a wait that the application has given up. */
    private static final class GivenUp extends IOException {
        private static final long serialVersionUID = 1;

        private final SQLException error;

        GivenUp(SQLException error) {
            super(error.getMessage(), error);
            this.error = error;
        }
    }

    private ClientSession(MemberLinks links, MemberLink link, Duration busyTimeout) {
        this.limits = new CallLimits(links.environment, busyTimeout);
        this.links = links;
        this.link = link;
        this.spin = new BriefSpin(links.environment);
        this.channel = link.begin(this);
        this.in = new ValueReader(channel);
        this.out = new ValueWriter(channel);
    }

    /**
     * @param timeoutMs 0 for none
     * @throws Ending if another member may still accept the connection
     */
    static ClientSession open(
            MemberLinks links, MemberLink link, ConnectionOptions options, @Nullable String shellUser, int timeoutMs)
            throws Ending, SQLException {
        ClientSession session = new ClientSession(links, link, options.busyTimeout());
        try {
            session.connect(options, shellUser, timeoutMs);
            return session;
        } catch (IOException e) {
            session.close();
            throw e instanceof Ending ending ? ending : new Ending(Ending.Cause.LOST, String.valueOf(e.getMessage()));
        } catch (SQLException e) {
            session.close();
            throw e;
        }
    }

    private void connect(ConnectionOptions options, @Nullable String shellUser, int timeoutMs)
            throws IOException, SQLException {
        limits.setNetworkTimeoutMs(timeoutMs);
        out.putConstant(Operation.CONNECT);
        Fields.putOptions(options.properties(), out);
        out.putConstant(options.mode());
        out.putOptionalText(shellUser);
        out.flush();
        readStatus();
        dates = DateSettings.decode(in.bytes());
        touchIntervalNanos = Math.min(in.getLong() / TOUCHES_PER_LEASE, MAX_TOUCH_INTERVAL_NANOS);
        limits.setNetworkTimeoutMs(0);
        phase = Phase.OPEN;
    }

    /** Returns the cluster's settings. */
    DateSettings dates() {
        return dates;
    }

    int commitsInCall() {
        return commitsInCall;
    }

    void beginCall() {
        isCallNew = true;
        commitsInCall = 0;
    }

    /** Tells the member now and then that the application is working, even if its calls need no request. */
    void touch() {
        long nowNanos = links.environment.nowNanos();
        if (nowNanos - touchedNanos >= touchIntervalNanos) {
            touchedNanos = nowNanos;
            channel.signal(Packet.Sql.Kind.TOUCH, 0);
        }
    }

    // Operations

    /** Queues a notice. If the session has failed, the next request reports that. */
    void notice(Operation operation, Request fields) {
        try {
            out.putConstant(operation);
            fields.write(out);
        } catch (IOException e) {
            endAfter(e);
        }
        if (out.unflushedBytes() >= MAX_QUEUED_BYTES) {
            flush();
        }
    }

    /** Sends the queued notices, because they free something on the member. */
    void flush() {
        finishResponse();
        try {
            out.flush();
        } catch (IOException e) {
            endAfter(e);
        }
    }

    /** Sends a request, and returns its response or throws its error. */
    <T extends @Nullable Object> T call(Operation operation, Risk risk, Request fields, Response<T> response)
            throws SQLException {
        Risk taken = Risk.NONE; // the member runs only a complete request
        try {
            send(operation, fields);
            taken = risk;
            readStatus();
            return response.read(in);
        } catch (IOException | OutOfMemoryError e) {
            throw fail(e, taken);
        }
    }

    /**
     * Makes a request whose JDBC call must succeed even if the session has ended. The connection then stays open until
     * its next request fails, because a pool discards a connection only after an error.
     */
    void callUnlessEnded(Operation operation, Request fields) {
        try {
            send(operation, fields);
            readStatus();
        } catch (IOException | SQLException e) {
            endAfter(e);
        }
    }

    private void send(Operation operation, Request fields) throws IOException {
        finishResponse();
        if (announcedEnding != null) {
            throw announcedEnding;
        }
        introduceCall();
        out.putConstant(operation);
        fields.write(out);
        out.flush();
    }

    private void introduceCall() throws IOException {
        if (!isCallNew) {
            return;
        }
        isCallNew = false;
        call++;
        signalled = Stop.NONE;
        touchedNanos = links.environment.nowNanos();
        out.putConstant(Operation.BEGIN_CALL);
        out.putLong(call);
        out.putLong(Thread.currentThread().threadId());
        out.putInt(limits.queryTimeoutSeconds());
        out.putInt(Math.clamp(limits.busyTimeout().toMillis(), 0, Integer.MAX_VALUE));
        out.putLong(links.seenCommits());
    }

    private void readStatus() throws IOException, SQLException {
        commitsInCall = in.getInt();
        links.noteSeen(in.getLong());
        SQLException closedBy = ErrorCodec.optional(in);
        SQLException error = ErrorCodec.optional(in);
        if (closedBy != null) {
            announcedEnding = new Ending(Ending.Cause.UNAVAILABLE, String.valueOf(closedBy.getMessage()));
        }
        if (error != null) {
            throw ofMember(error);
        }
    }

    /** Returns the error of a call that has failed on the member. If the member has closed the connection, so does this. */
    SQLException ofMember(SQLException error) {
        if (hasEnded() && String.valueOf(error.getSQLState()).startsWith("08")) {
            limits.closeFor(error);
        }
        return error;
    }

    // Results

    /** Notes that the rest of the latest response belongs to a result, which reads it at the application's pace. */
    void stream(RemoteRows rows) {
        streaming = rows;
    }

    /** Called when the streaming result has read the end of its response. */
    void endStream() {
        streaming = null;
    }

    ValueReader input() {
        return in;
    }

    private void finishResponse() {
        if (streaming != null) {
            streaming.readAhead();
        }
    }

    /** Skips the rest of the streaming result's response. If that needs a wait, it cancels the query. */
    void discardResponse() {
        phase = phase == Phase.OPEN ? Phase.DISCARDING : phase;
        finishResponse();
        phase = phase == Phase.DISCARDING ? Phase.OPEN : phase;
    }

    // Waiting

    @Override
    public void await(BooleanSupplier condition) throws IOException {
        long startNanos = links.environment.nowNanos();
        spin.begin(condition);
        try {
            limits.await(stop -> condition.getAsBoolean() ? 0 : continueWait(stop, startNanos));
            spin.end();
        } catch (SQLException e) {
            throw new GivenUp(e);
        }
    }

    /** Returns for how long the thread may sleep. The member decides what a cancellation or an interrupt ends. */
    private long continueWait(Stop stop, long startNanos) throws SQLException {
        if (limits.closedBy() != null || (phase == Phase.CONNECTING && stop == Stop.INTERRUPTED)) {
            throw limits.cancellation();
        }
        // The member knows the query timeout of a call only once it has finished the result of the previous one.
        boolean isBehindResult = isCallNew && limits.queryTimeoutSeconds() > 0;
        boolean hasTimedOut = isBehindResult && limits.stopError() != null;
        Stop wanted = phase == Phase.DISCARDING || hasTimedOut ? Stop.CANCELLED : stop;
        if (wanted.compareTo(signalled) > 0) {
            signalled = wanted;
            channel.signal(wanted == Stop.CANCELLED ? Packet.Sql.Kind.CANCEL : Packet.Sql.Kind.INTERRUPT, call);
        }
        long sleepNanos = isBehindResult ? TIMEOUT_POLL_NANOS : Caller.NEVER;
        if (limits.networkTimeoutMs() == 0) {
            return sleepNanos;
        }
        long leftNanos =
                startNanos + TimeUnit.MILLISECONDS.toNanos(limits.networkTimeoutMs()) - links.environment.nowNanos();
        if (leftNanos <= 0) {
            phase = Phase.UNRESPONSIVE;
            throw limits.closeForNetworkTimeout();
        }
        return Math.min(leftNanos, sleepNanos);
    }

    @Override
    public void wake() {
        limits.wake();
    }

    // The end

    /** Returns the error for a failure in the middle of a request or a response, and closes the connection. */
    SQLException fail(Throwable failure, Risk risk) {
        boolean isNotDone =
                risk == Risk.NONE || (failure instanceof Ending ending && ending.cause != Ending.Cause.LOST);
        String reason = "[" + link.address + "] " + failure.getMessage();
        SQLException error;
        if (!isNotDone) {
            error = Errors.unknownOutcome(reason, failure);
        } else if (failure instanceof GivenUp givenUp) {
            error = givenUp.error;
        } else if (failure instanceof OutOfMemoryError memory) {
            error = Errors.outOfMemory(memory);
        } else {
            error = Errors.lostSession(reason);
        }
        endAfter(failure);
        limits.closeFor(error);
        return error;
    }

    /** Makes all later requests fail, and lets the member roll back. */
    private void endAfter(Throwable failure) {
        streaming = null;
        if (channel.ending() == null && !(failure instanceof GivenUp)) {
            Ending ending = new Ending(Ending.Cause.LOST, String.valueOf(failure.getMessage()));
            channel.end(ending);
            channel.close(ending);
        }
    }

    boolean hasEnded() {
        return announcedEnding != null || channel.ending() != null || limits.closedBy() != null;
    }

    /** Ends the session. It waits briefly for the member, so that this thread's next connection finds the lock free. */
    void close() {
        if (phase == Phase.CONNECTING) {
            link.forget(channel); // a link that opens later must not begin the session
        }
        channel.close(new Ending(Ending.Cause.UNAVAILABLE, ""));
        long endNanos = links.environment.nowNanos() + (phase == Phase.OPEN ? CLOSE_NANOS : 0);
        try {
            limits.await(_ -> channel.ending() != null ? 0 : Math.max(0, endNanos - links.environment.nowNanos()));
        } catch (SQLException e) {
            throw new AssertionError("This wait has no error.", e);
        } finally {
            link.forget(channel);
        }
    }
}
