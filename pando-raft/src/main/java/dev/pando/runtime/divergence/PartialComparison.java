package dev.pando.runtime.divergence;

import dev.pando.core.membership.MemberId;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Another member's results differ from this member's, but another encoding may explain that, so the two can compare
 * their results only in part. This class covers one such period, and decides what to report to the operator.
 *
 * <p>It warns once, because the difference is expected during an upgrade. It reports an error once if both members run
 * the same release, or if the difference lasts for an hour. It halts no member, because both states may be right. Runs
 * on the state machine loop.
 */
final class PartialComparison {
    private static final long MAX_UPGRADE_NANOS = TimeUnit.HOURS.toNanos(1);

    private final String machine;
    private final MemberId member;
    private final long startNanos;
    private boolean hasWarned;
    private boolean hasReportedError;

    record Notice(MemberId about, boolean isError, String message) {}

    PartialComparison(String machine, MemberId member, long startNanos) {
        this.machine = machine;
        this.member = member;
        this.startNanos = startNanos;
    }

    /** @param hasSameRelease whether the other member is known to have this member's build, codec and version */
    void addDueNotice(long nowNanos, boolean hasSameRelease, List<Notice> notices) {
        if (hasReportedError) {
            return;
        }
        if (hasSameRelease || nowNanos - startNanos >= MAX_UPGRADE_NANOS) {
            hasReportedError = true;
            notices.add(new Notice(member, /* isError= */ true, describeError(hasSameRelease)));
        } else if (!hasWarned) {
            hasWarned = true;
            notices.add(new Notice(member, /* isError= */ false, describeUpgrade()));
        }
    }

    private String describeUpgrade() {
        return "Member " + member.brief() + " encodes results of state machine " + machine
                + " differently, so they are compared only in part. That is expected during an upgrade, and ends when"
                + " both run the same build with the same settings.";
    }

    private String describeError(boolean hasSameRelease) {
        String circumstance = hasSameRelease ? "although both run the same build and version" : "for over an hour";
        return "State machine " + machine + " may have diverged: its results have differed from those of member "
                + member.brief() + " " + circumstance + ". Both members continue, because another encoding could"
                + " explain that. Run the same build with the same settings on all members. If they already do, compare"
                + " their states, and replace the member whose state is wrong.";
    }
}
