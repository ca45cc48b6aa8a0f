package dev.pando.campaigns.faulty;

import dev.pando.Codec;
import dev.pando.campaigns.recovery.Node;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A command of the {@link Ledger}, the state machine of the simulated application.
 *
 * <p>To simulate a bug, a command itself states which machines and which releases of the application mishandle it. A
 * replay therefore fails again, until the operator deploys a fix. The {@link Kind} determines what goes wrong.
 *
 * @param id positive, and unique in the run; 0 in {@link #QUERY}
 * @param affected the simulated machines that mishandle the command, with a bit for each machine number
 * @param fixedIn the first release that handles the command correctly everywhere
 */
record Command(int id, Kind kind, int affected, int fixedIn) {
    static final int BYTES = 4 * Integer.BYTES;
    static final int ALL_MACHINES = -1;
    static final int NO_MACHINES = 0;

    /** The argument of every read. The ledger ignores its content. */
    static final Command QUERY = new Command(0, Kind.REPORT, NO_MACHINES, 0);

    static final Codec<Command> CODEC = new Codec<>() {
        @Override
        public byte[] encode(Command command) {
            return ByteBuffer.allocate(BYTES)
                    .putInt(command.id)
                    .putInt(KINDS.indexOf(command.kind))
                    .putInt(command.affected)
                    .putInt(command.fixedIn)
                    .array();
        }

        @Override
        public Command decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            int id = in.getInt();
            Kind kind = KINDS.get(in.getInt());
            int affected = in.getInt();
            int fixedIn = in.getInt();
            return new Command(id, kind, affected, fixedIn);
        }
    };

    private static final List<Kind> KINDS = List.of(Kind.values());

    /** What a command does, besides adding a line to the ledger. */
    enum Kind {
        /** Returns the whole state. The results of the other kinds reveal nothing. */
        REPORT,
        /** Leaves a wrong state on the affected machines. */
        DEPOSIT,
        /** Throws on the affected machines, after it has changed the state. */
        POISON,
        /** Sets a deadline, which throws on the affected machines. */
        TIMER
    }

    static int bitOf(Node node) {
        return 1 << node.machine.number();
    }

    boolean isMishandledBy(Node node, int release) {
        return (affected & bitOf(node)) != 0 && release < fixedIn;
    }
}
