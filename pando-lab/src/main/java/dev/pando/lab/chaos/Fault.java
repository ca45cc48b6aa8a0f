package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.util.Set;

/** A fault that can be injected into the cluster. */
interface Fault {

    /**
     * Injects the fault.
     *
     * @return the injected fault and how to heal it
     * @throws dev.pando.cli.support.CommandException if the cluster fails a step that it must survive (a violation)
     */
    Injection inject() throws IOException, InterruptedException;

    /** Heals a fault, returning once it is healed. */
    interface Healer {
        void heal() throws IOException, InterruptedException;
    }

    /** Reports whether a fault affected any member. Called once, before healing; may wait a while for the effect. */
    interface Effect {
        boolean tookEffect() throws IOException, InterruptedException;

        /** How often the fault counts if it took effect. */
        default int times() {
            return 1;
        }
    }

    /** The effect of a fault that may hit several times. */
    record Hits(@Override int times) implements Effect {
        @Override
        public boolean tookEffect() {
            return times > 0;
        }
    }

    /**
     * An injected fault.
     *
     * @param what a description for the progress log
     * @param victims the members that are down or cannot reach all others; the rest can reach each other
     * @param effect whether the fault had an effect; a fault without one is not counted
     * @param healer undoes the fault
     */
    record Injection(String what, Set<MemberProcess> victims, Effect effect, Healer healer) {
        public Injection {
            victims = Set.copyOf(victims);
        }

        /** A fault that always has an effect. */
        Injection(String what, Set<MemberProcess> victims, Healer healer) {
            this(what, victims, () -> true, healer);
        }

        /** A fault that is already over and needs no healing. */
        static Injection completed(String what) {
            return new Injection(what, Set.of(), () -> {});
        }
    }
}
