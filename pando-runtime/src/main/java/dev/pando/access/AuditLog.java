package dev.pando.access;

import dev.pando.AccessStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one JSON line for each admin request, backup, denial and policy change of a server. Thread-safe.
 *
 * <p>A caller can provoke any number of denials, so a {@link DenialBudget} limits their lines. The denials beyond it
 * are <i>omitted</i>: they are only counted, and a summary line reports the count.
 */
public final class AuditLog {
    public static final String LOGGER = "dev.pando.audit";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final long SUMMARY_INTERVAL_MS = 60_000;

    private final InstantSource clock;
    private final Output output;
    private final DenialBudget budget = new DenialBudget();
    private final AtomicLong denialCount = new AtomicLong();
    private long omittedCount;
    private long lastSummaryMs;

    /** Receives the lines. */
    @FunctionalInterface
    public interface Output {
        void write(String line);
    }

    /** Creates a log that writes to the logger {@value #LOGGER}. */
    public AuditLog() {
        this(InstantSource.system(), LOG::info);
    }

    public AuditLog(InstantSource clock, Output output) {
        this.clock = clock;
        this.output = output;
    }

    /** Returns a log without output or system clock, for a simulated server. */
    public static AuditLog discarding() {
        return new AuditLog(InstantSource.fixed(Instant.EPOCH), line -> {});
    }

    /** Records that a request was admitted. */
    public void allowed(Caller caller, String action, Permission needed) {
        write(requestLine(caller, action, needed), "allowed");
    }

    /**
     * Records that a caller lacks a permission.
     *
     * @param isEnforced false in {@code mode audit}, in which the request proceeds anyway
     */
    public void denied(Caller caller, String action, Permission needed, boolean isEnforced) {
        String requestKey = needed.role() + " " + AuditLine.escape(needed.resource()) + " " + AuditLine.escape(action);
        boolean isRecorded = countDenial(caller, requestKey);
        if (isRecorded) {
            write(requestLine(caller, action, needed), isEnforced ? "denied" : "would-deny");
        }
    }

    /** Records that a credential was invalid or withdrawn. Neither text may contain the credential. */
    public void rejected(Caller caller, String action, String reason) {
        boolean isRecorded = countDenial(caller, AuditLine.escape(reason));
        if (isRecorded) {
            write(requestLine(caller, action).with("reason", reason), "denied");
        }
    }

    synchronized void policyLoaded(String file, AccessStatus status) {
        budget.reset(clock.millis()); // the operator now wants to see what the new policy denies
        AuditLine line = line().with("action", "load policy")
                .with("resource", file)
                .with("hash", status.hash())
                .with("mode", status.mode().toString());
        if (status.problem().isEmpty()) {
            write(line, "applied");
        } else {
            write(line.with("reason", status.problem()), "rejected");
        }
    }

    /** Records that the tokens in an HTTP server's token files have changed. */
    public void tokensLoaded(String files) {
        write(line().with("action", "load tokens").with("resource", files), "applied");
    }

    /** Records how many denials were omitted, at most once a minute. */
    synchronized void summarize() {
        long nowMs = clock.millis();
        if (omittedCount == 0 || Math.abs(nowMs - lastSummaryMs) < SUMMARY_INTERVAL_MS) {
            return;
        }
        write(line().with("action", "summarize denials").with("count", omittedCount), "omitted");
        omittedCount = 0;
        lastSummaryMs = nowMs;
    }

    /** Returns the number of denials since the start, including omitted ones and those of {@code mode audit}. */
    public long denialCount() {
        return denialCount.get();
    }

    /** Counts a denial, and returns whether it gets a line. Denials with the same key count as one repeated request. */
    private synchronized boolean countDenial(Caller caller, String requestKey) {
        denialCount.incrementAndGet();
        boolean isRecorded = budget.spend(caller.principal().name(), requestKey, clock.millis());
        if (!isRecorded) {
            omittedCount++;
            summarize();
        }
        return isRecorded;
    }

    private AuditLine requestLine(Caller caller, String action, Permission needed) {
        return requestLine(caller, action)
                .with("resource", needed.resource())
                .with("role", needed.role().toString());
    }

    private AuditLine requestLine(Caller caller, String action) {
        return line().with("principal", caller.principal().name())
                .with("serial", caller.principal().serial())
                .with("address", caller.address())
                .with("action", action);
    }

    private AuditLine line() {
        return new AuditLine().with("time", Instant.ofEpochMilli(clock.millis()).toString());
    }

    private void write(AuditLine line, String outcome) {
        output.write(line.with("outcome", outcome).toString());
    }
}
