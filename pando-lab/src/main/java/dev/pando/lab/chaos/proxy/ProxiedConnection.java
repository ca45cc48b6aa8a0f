package dev.pando.lab.chaos.proxy;

import java.io.IOException;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/**
 * A connection accepted by a {@link FaultProxy}, paired with the proxy's own connection to the member behind it. Never
 * blocks. Not thread-safe.
 */
final class ProxiedConnection {
    private final SocketChannel callerEnd;
    private final SocketChannel memberEnd;
    private final SelectionKey callerKey;
    private final SelectionKey memberKey;
    private final Flow toMember;
    private final Flow fromMember;
    private Caller caller = Caller.CLIENT;
    /** Whether the caller has been identified. None of its data is forwarded before that. */
    private boolean isCallerKnown;

    private boolean isMemberReached;

    /**
     * Starts connecting to the member, and attaches this object to the selection keys of both sockets.
     *
     * @param callerEnd the accepted socket; stays open if this constructor fails
     * @throws IOException if the member refuses the connection immediately
     */
    ProxiedConnection(SocketChannel callerEnd, SocketAddress member, Selector selector) throws IOException {
        this.callerEnd = callerEnd;
        this.memberEnd = SocketChannel.open();
        try {
            setUp(callerEnd);
            setUp(memberEnd);
            isMemberReached = memberEnd.connect(member);
            callerKey = callerEnd.register(selector, 0, this);
            memberKey = memberEnd.register(selector, 0, this);
        } catch (IOException | RuntimeException e) {
            memberEnd.close();
            throw e;
        }
        toMember = new Flow(callerEnd, memberEnd);
        fromMember = new Flow(memberEnd, callerEnd);
    }

    private static void setUp(SocketChannel end) throws IOException {
        end.configureBlocking(false);
        end.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    Caller caller() {
        return caller;
    }

    boolean isOpen() {
        return callerEnd.isOpen();
    }

    /**
     * Handles a ready selection key. Writing is left to {@link #forward}.
     *
     * @param scratch a temporary read buffer
     */
    @SuppressWarnings("ReferenceEquality")
    void ready(SelectionKey key, ByteBuffer scratch, Faults faults) throws IOException {
        if (!isOpen()) {
            return;
        }
        if (key.isConnectable() && !isReached()) {
            reset();
            return;
        }
        boolean isCallerKey = key == callerKey;
        if (key.isWritable()) {
            (isCallerKey ? fromMember : toMember).onTargetWritable();
        }
        if (key.isReadable()) {
            (isCallerKey ? toMember : fromMember).read(scratch, faults.nextDelayNs());
        }
        if (!isCallerKnown) {
            recognize();
        }
    }

    private boolean isReached() {
        try {
            isMemberReached = memberEnd.finishConnect();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void recognize() {
        Optional<Caller> recognized = CallerIdentifier.caller(toMember.kept());
        caller = recognized.orElse(Caller.CLIENT);
        isCallerKnown = recognized.isPresent() || toMember.hasEnded();
    }

    /**
     * Writes data that is due and not held, and updates the interest sets. Closes both sockets when both flows are
     * finished.
     *
     * @return nanoseconds until more data is due: 0 or less if it is due now, {@link Long#MAX_VALUE} for never
     */
    long forward(Faults faults, long nowNs) throws IOException {
        if (!isOpen()) {
            return Long.MAX_VALUE;
        }
        boolean forwardsToMember = isMemberReached && isCallerKnown && !faults.isHeld(caller, Direction.TO_MEMBER);
        boolean forwardsFromMember = !faults.isHeld(caller, Direction.FROM_MEMBER);
        if (forwardsToMember && !toMember.write(nowNs)) {
            fromMember.markSourceBroken();
        }
        if (forwardsFromMember && !fromMember.write(nowNs)) {
            toMember.markSourceBroken();
        }
        if (toMember.isAborted() || fromMember.isAborted()) {
            reset();
            return Long.MAX_VALUE;
        }
        if (toMember.isFinished() && fromMember.isFinished()) {
            close();
            return Long.MAX_VALUE;
        }
        callerKey.interestOps(interest(toMember, fromMember, forwardsFromMember));
        memberKey.interestOps(
                isMemberReached ? interest(fromMember, toMember, forwardsToMember) : SelectionKey.OP_CONNECT);
        return Math.min(
                forwardsToMember ? dueInNs(toMember, nowNs) : Long.MAX_VALUE,
                forwardsFromMember ? dueInNs(fromMember, nowNs) : Long.MAX_VALUE);
    }

    private static int interest(Flow read, Flow written, boolean isForwarding) {
        return (read.canRead() ? SelectionKey.OP_READ : 0)
                | (isForwarding && written.isTargetFull() ? SelectionKey.OP_WRITE : 0);
    }

    /** A full target needs no timer, because the selector reports when it becomes writable. */
    private static long dueInNs(Flow flow, long nowNs) {
        return flow.isTargetFull() ? Long.MAX_VALUE : flow.dueInNs(nowNs);
    }

    /** Resets both sockets, discarding any data in flight. */
    void reset() throws IOException {
        try (memberEnd) {
            reset(callerEnd);
            if (memberEnd.isOpen()) { // already closed if the connection attempt failed
                memberEnd.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        }
    }

    /** Closes a socket so that its peer sees a reset. */
    static void reset(SocketChannel end) throws IOException {
        try (end) {
            end.setOption(StandardSocketOptions.SO_LINGER, 0);
        }
    }

    private void close() throws IOException {
        callerEnd.close();
        memberEnd.close();
    }
}
