package dev.pando.cli.support;

import java.util.List;

/** The part of a plan that asks whether the old hosts are given up. Pando cannot tell that from a directory. */
public final class OldHostsQuestion {
    /** The exception to each answer, for a plan that recovers groups. */
    public static final String EARLY_RETURN =
            "exception: if the lost hosts return before a recovered group first serves,"
                    + " which may need `pando groups rebuild-fleet`, a fleet keeps their cluster and rejects the recovery;"
                    + " `pando groups adopt` overrules that";

    private OldHostsQuestion() {}

    /** Returns the question, or the operator's answer if the command has {@code --give-up-old}. */
    public static List<String> lines(boolean givesUpOld) {
        if (givesUpOld) {
            return List.of("gives up the old hosts: they stop serving their data when they meet the new ones,"
                    + " even if they have a quorum");
        }
        return List.of(
                "are the old hosts lost, or is this a rehearsal on a copy?",
                "  --give-up-old  they are lost: they stop serving their data when they return, even with a quorum",
                "  --clone        they stay in use: run `pando recover --data DIR --clone` on the stopped copy instead",
                "  neither        old hosts that return stop, unless a survivor's original also runs among them;"
                        + " then both sides raise an alarm");
    }
}
