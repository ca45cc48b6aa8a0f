package dev.pando.cli.lab.chaos;

import dev.pando.cli.lab.process.MemberProcess;
import java.io.IOException;
import java.util.Set;

/** A way to do harm. */
interface Fault {

    /** What it is called in reports. */
    FaultKind kind();

    /**
     * Does it.
     *
     * @return what was done, and how it is mended
     * @throws dev.pando.cli.CommandException if the cluster does not come through what it has to come through: a finding
     */
    Harm inflict() throws IOException, InterruptedException;

    /** Mends what was done, and returns when it is. */
    interface Mending {
        void mend() throws IOException, InterruptedException;
    }

    /** Whether anybody has felt what was done. Asked once, before it is mended; may wait for a while until somebody has. */
    interface Effect {
        boolean isFelt() throws IOException, InterruptedException;
    }

    /**
     * What was done.
     *
     * @param what for people
     * @param victims who does not run now, or does not hear all of the others. The others do
     * @param effect what nobody has felt does not count
     * @param mending undoes it
     */
    record Harm(String what, Set<MemberProcess> victims, Effect effect, Mending mending) {
        public Harm {
            victims = Set.copyOf(victims);
        }

        /** It is felt in any case. */
        Harm(String what, Set<MemberProcess> victims, Mending mending) {
            this(what, victims, () -> true, mending);
        }

        /** It is over already. */
        static Harm past(String what) {
            return new Harm(what, Set.of(), () -> {});
        }
    }
}
