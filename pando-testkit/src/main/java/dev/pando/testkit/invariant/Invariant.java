package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import org.jspecify.annotations.Nullable;

/** A property that must hold at every step. */
abstract class Invariant implements Observer {
    private final String name;

    /** Reports violations under the simple name of the subclass. */
    Invariant() {
        name = getClass().getSimpleName();
    }

    /** Reports violations under a released name, which applications see as {@link Violation#what}. */
    Invariant(String name) {
        this.name = name;
    }

    /** Passes the Ready's configuration entries to {@link #onConfiguration}. */
    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Ready.Persist persist = ready.persist();
        if (persist == null) {
            return;
        }
        for (LogEntry entry : persist.entries()) {
            if (entry.kind() == EntryKind.CONFIG) {
                onConfiguration(member, entry);
            }
        }
    }

    /** Checks a configuration entry that a member is about to store. */
    void onConfiguration(MemberHistory member, LogEntry entry) {}

    /** Throws a violation unless the condition holds. The message is formatted only on failure. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    final void check(boolean holds, String sentence, @Nullable Object... arguments) {
        if (!holds) {
            throw new Violation(name, sentence.formatted(arguments));
        }
    }
}
