package dev.pando.runtime.statemachine.instance;

import dev.pando.StateMachine;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Finds out whether an instance's snapshot is empty, by starting one and ending it at its first byte. Such an instance
 * is stateless, so a factory may return it again; see {@link InstanceRecord}. Runs on the caller's thread.
 */
final class SnapshotProbe extends OutputStream {
    private volatile boolean isWritten;

    private SnapshotProbe() {}

    /** Returns false also if the snapshot fails. */
    static boolean isEmpty(StateMachine<?, ?> machine, String name, CallTracker calls) {
        SnapshotProbe probe = new SnapshotProbe();
        try {
            calls.run(name, MachineCall.SNAPSHOT, () -> probe.receive(machine));
            return !probe.isWritten;
        } catch (Exception | Error e) {
            HostedMachine.rethrowFatal(e);
            return false;
        }
    }

    private void receive(StateMachine<?, ?> machine) throws IOException {
        Optional<StateMachine.View> view = machine.view();
        if (view.isEmpty()) {
            machine.snapshot(this);
            return;
        }
        try {
            view.get().writeTo(this);
        } finally {
            view.get().release();
        }
    }

    /** Throws an unchecked exception, because a {@code PrintStream} ignores an {@code IOException} and continues. */
    @Override
    public void write(int data) {
        isWritten = true;
        throw new IllegalStateException("Pando has ended this snapshot, which only checks for state.");
    }
}
