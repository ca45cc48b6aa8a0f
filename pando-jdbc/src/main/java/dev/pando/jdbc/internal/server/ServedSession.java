package dev.pando.jdbc.internal.server;

import dev.pando.jdbc.internal.connection.BriefSpin;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.jdbc.internal.connection.DriverBackend;
import dev.pando.jdbc.internal.connection.Errors;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.connection.OpenMode;
import dev.pando.jdbc.internal.wire.Ending;
import dev.pando.jdbc.internal.wire.ErrorCodec;
import dev.pando.jdbc.internal.wire.Fields;
import dev.pando.jdbc.internal.wire.Operation;
import dev.pando.jdbc.internal.wire.SessionChannel;
import dev.pando.jdbc.internal.wire.ValueReader;
import dev.pando.jdbc.internal.wire.ValueWriter;
import dev.pando.sqlite.internal.changes.DateSettings;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member's end of one session. Its thread reads each operation, runs it on the {@link ServedConnection}, and writes
 * the response. Other threads deliver frames, cancel the running call or stop the session.
 */
final class ServedSession implements SessionChannel.Waits {
    private static final Logger log = LoggerFactory.getLogger(ServedSession.class);

    private static final List<OpenMode> MODES = List.of(OpenMode.values());
    private static final long IDLE_PARK_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long NO_CALL = -1;

    /** Identifies the client's process. */
    private final Connection link;

    private final MemberDatabase database;
    private final SessionAccess access;
    private final SessionMemory memory;
    private final SessionChannel channel;
    private final ValueReader in;
    private final ValueWriter out;
    private final BriefSpin spin;

    /** Null until the session's thread runs. */
    private volatile @Nullable Thread thread;

    /** Null until the client has connected. */
    private volatile @Nullable ServedConnection connection;

    /** Why the session must end; null while it may continue. */
    private volatile @Nullable Ending stopReason;

    private volatile boolean isTouched;

    /** Whether the session is in the middle of an operation, so that each frame shows that the client is working. */
    private boolean isServing;

    /** Whether the latest request may have taken effect, and the client does not have its outcome yet. */
    private boolean isResponseOwed;

    // The numbers of JDBC calls. A signal can overtake its call, so it is kept. Guarded by this.
    private long runningCall = NO_CALL;
    private long cancelledCall = NO_CALL;
    private long interruptedCall = NO_CALL;

    /** A thread of the client. A wait for the lock must know whether its holder runs on the same one. */
    private record ClientThread(Connection process, long id) {}

    ServedSession(long id, Connection link, MemberDatabase database, SessionAccess access, SessionMemory memory) {
        this.link = link;
        this.database = database;
        this.access = access;
        this.memory = memory;
        this.spin = new BriefSpin(database.environment);
        this.channel = new SessionChannel(id, SessionChannel.senderOn(link), this);
        this.in = new ValueReader(channel, memory::mayAllocate);
        this.out = new ValueWriter(channel);
    }

    // The session's thread

    /** @param onEnd runs once the session holds nothing, before the client learns of the end */
    void run(Runnable onEnd) {
        thread = Thread.currentThread();
        Ending ending = serveUntilEnd();
        try {
            ServedConnection open = connection;
            if (open != null) {
                open.close();
            }
        } finally {
            memory.endRequest();
            onEnd.run();
            channel.close(isResponseOwed ? new Ending(Ending.Cause.LOST, ending.reason()) : ending);
        }
    }

    private Ending serveUntilEnd() {
        try {
            stopIfDenied(); // the policy may have changed before the session was listed
            channel.addCredit(SessionChannel.WINDOW_BYTES);
            channel.signal(Packet.Sql.Kind.CREDIT, SessionChannel.WINDOW_BYTES);
            while (true) {
                requireNotStopped();
                Operation operation = in.constant(Operation.ALL);
                isServing = true;
                serve(operation);
                isServing = false;
                memory.endRequest();
            }
        } catch (Ending e) {
            return e;
        } catch (IOException | SQLException e) {
            log.debug("The session of {} has ended.", link.remoteAddress(), e);
            return new Ending(Ending.Cause.UNAVAILABLE, "The member has ended the session. " + e.getMessage());
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            log.warn("A call of the client at {} has failed, so its session ends.", link.remoteAddress(), e);
            return new Ending(Ending.Cause.LOST, "The call has failed on the member: " + e);
        }
    }

    private void serve(Operation operation) throws IOException, SQLException {
        ServedConnection open = connection;
        if (open == null) {
            respond(readConnect(operation));
        } else if (operation == Operation.BEGIN_CALL) {
            beginCall(open);
        } else if (operation.compareTo(Operation.BEGIN_CALL) > 0) {
            open.apply(operation);
            memory.requireRequest();
        } else {
            respond(open.read(operation));
        }
    }

    private ServedConnection.Request readConnect(Operation first) throws IOException {
        if (first != Operation.CONNECT) {
            throw new IOException("A session must begin with CONNECT, not with " + first + ".");
        }
        Map<String, String> properties = Fields.options(in);
        OpenMode mode = in.constant(MODES);
        String shellUser = in.optionalText();
        return () -> {
            ConnectionOptions options = optionsOf(properties).withMode(access.mayWrite() ? mode : OpenMode.READ_ONLY);
            DriverBackend backend = database.openForClient(options);
            backend.limits.limitValues(memory.maxValueBytes());
            connection =
                    new ServedConnection(backend, access, shellUser, memory, in, out, channel, database.environment);
            return () -> {
                out.putBytes(database.options.dates().encode());
                out.putLong(database.leaseNanos);
            };
        };
    }

    /** A client inherits the member's settings, so that a tool does not bypass the application's foreign keys. */
    private ConnectionOptions optionsOf(Map<String, String> properties) throws SQLException {
        ConnectionOptions options;
        try {
            options = ConnectionOptions.parse("", properties, database.options);
        } catch (IllegalArgumentException e) {
            throw new SQLNonTransientConnectionException(e.getMessage(), "08001");
        }
        DateSettings dates = database.options.dates();
        if (!options.sql().dates().convertsLike(dates)) {
            throw new SQLNonTransientConnectionException(
                    "The cluster stores dates with " + dates.properties() + ". Remove the client's settings for dates,"
                            + " and it takes those.",
                    "08001");
        }
        return options;
    }

    private void beginCall(ServedConnection open) throws IOException {
        long number = in.getLong();
        ClientThread caller = new ClientThread(link, in.getLong());
        int timeoutSeconds = in.count(Integer.MAX_VALUE);
        open.backend.setBusyTimeoutMs(in.getInt());
        open.noteSeen(in.getLong());
        synchronized (this) {
            runningCall = number;
            open.backend.beginCall(number, /* readsResult= */ false);
            open.backend.limits.callFrom(caller);
            open.backend.limitCall(timeoutSeconds);
            applySignals();
        }
    }

    private void respond(ServedConnection.Request request) throws IOException {
        requireNotStopped();
        isResponseOwed = true;
        SQLException error = null;
        ServedResults.Response body = ServedResults.Response.EMPTY;
        try {
            memory.requireRequest();
            body = request.run();
        } catch (SQLException e) {
            error = e;
        }
        memory.endRequest();
        ServedConnection open = connection;
        out.putInt(open == null ? 0 : open.backend.commitsInCall());
        out.putLong(database.appliedCommits());
        ErrorCodec.putOptional(open == null ? null : open.backend.closedBy(), out);
        ErrorCodec.putOptional(
                error == null || open == null ? error : Errors.forClient(error, open.backend.limits), out);
        body.write();
        out.flush();
        isResponseOwed = false;
    }

    private void requireNotStopped() throws Ending {
        Ending reason = stopReason;
        if (reason != null) {
            throw reason;
        }
    }

    @Override
    public void await(BooleanSupplier condition) throws IOException {
        touchIfActive();
        spin.begin(condition);
        while (!condition.getAsBoolean()) {
            requireNotStopped();
            touchIfActive();
            database.environment.park(IDLE_PARK_NANOS);
        }
        spin.end();
    }

    private void touchIfActive() {
        ServedConnection open = connection;
        if ((isTouched || isServing) && open != null) {
            isTouched = false;
            open.touch();
        }
    }

    // Any thread

    @Override
    public void wake() {
        Thread waiter = thread;
        if (waiter != null) {
            database.environment.unpark(waiter);
        }
    }

    void received(Packet.Sql frame) {
        switch (frame.kind()) {
            case CANCEL, INTERRUPT -> signal(frame.kind(), frame.number());
            case TOUCH -> {
                isTouched = true;
                wake();
            }
            case CLOSE -> stop(new Ending(Ending.Cause.UNAVAILABLE, "The client has closed the connection."));
            default -> channel.received(frame);
        }
    }

    private synchronized void signal(Packet.Sql.Kind kind, long call) {
        if (kind == Packet.Sql.Kind.CANCEL) {
            cancelledCall = call;
        } else {
            interruptedCall = call;
        }
        applySignals();
    }

    private void applySignals() {
        ServedConnection open = connection;
        if (open == null || runningCall == NO_CALL) {
            return;
        }
        if (cancelledCall == runningCall) {
            open.backend.cancel(runningCall);
        }
        if (interruptedCall == runningCall) {
            open.backend.limits.interrupt();
        }
    }

    void stopIfDenied() {
        String denial = stopReason == null ? access.withdrawal() : null;
        if (denial != null) {
            stop(new Ending(Ending.Cause.DENIED, denial));
        }
    }

    /** Ends the running call as an abort does, so a commit that was sent still reports its outcome. Never blocks. */
    void stop(Ending reason) {
        stopReason = reason;
        ServedConnection open = connection;
        if (open != null) {
            open.backend.limits.closeFor(Errors.lostSession(reason.reason()));
        }
        wake();
    }
}
