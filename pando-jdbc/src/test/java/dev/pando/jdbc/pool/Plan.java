package dev.pando.jdbc.pool;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * What one request does, and how it is disturbed.
 *
 * @param id marks the request's rows
 * @param faultyStep the position of the step at which the fault happens
 * @param spins how long a fault that is {@link Timing#RACING} lets the step run
 */
record Plan(int id, Work work, Fault fault, int faultyStep, Timing timing, int spins) {
    private static final int MAX_SPINS_LOG2 = 16;

    enum Step {
        BORROW,
        BEGIN,
        READ_TOTAL,
        /** Reads one row of a longer result, and leaves the result open. */
        OPEN_RESULT,
        PREPARE_INSERT,
        /** Runs for a few milliseconds, so that a fault can reach it. */
        INSERT,
        INSERT_BATCH,
        WRITE_TOTAL,
        CLOSE_STATEMENTS,
        /** Does nothing in auto-commit mode. */
        COMMIT,
        ROLL_BACK,
        RETURN
    }

    enum Work {
        /** One statement in the pool's own mode. */
        INSERT(1, Step.PREPARE_INSERT, Step.INSERT, Step.CLOSE_STATEMENTS, Step.COMMIT),
        /** Increases the total that it has read, so that a lost update shows. */
        TRANSACTION(
                3,
                Step.BEGIN,
                Step.READ_TOTAL,
                Step.OPEN_RESULT,
                Step.PREPARE_INSERT,
                Step.INSERT,
                Step.INSERT_BATCH,
                Step.WRITE_TOTAL,
                Step.CLOSE_STATEMENTS,
                Step.COMMIT),
        ROLLED_BACK(0, Step.BEGIN, Step.PREPARE_INSERT, Step.INSERT, Step.OPEN_RESULT, Step.ROLL_BACK),
        READ(0, Step.READ_TOTAL, Step.OPEN_RESULT, Step.CLOSE_STATEMENTS, Step.COMMIT);

        /** How many rows the work stores if it commits. */
        final int rows;

        @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
        final List<Step> steps;

        Work(int rows, Step... steps) {
            this.rows = rows;
            this.steps = Stream.of(List.of(Step.BORROW), List.of(steps), List.of(Step.RETURN))
                    .flatMap(List::stream)
                    .toList();
        }
    }

    enum Fault {
        NONE,
        INTERRUPT,
        CANCEL,
        ABORT,
        /** The request returns its connection with whatever is open: a transaction, statements and results. */
        RETURN_UNCLEAN,
        /** The request leaves all that open, and does not return its connection. */
        ABANDON;

        /** Whether another thread causes the fault. */
        boolean isInjected() {
            return this == INTERRUPT || this == CANCEL || this == ABORT;
        }
    }

    enum Timing {
        BEFORE,
        RACING,
        /** Once the request's thread waits, or else after the step. */
        BLOCKED
    }

    /** Only an interrupt may happen without a borrowed connection, because another request may have it then. */
    static Plan random(int id, Random random) {
        Work work = oneOf(random, Work.INSERT, Work.TRANSACTION, oneOf(random, Work.values()));
        Fault fault = oneOf(random, Fault.NONE, Fault.INTERRUPT, Fault.CANCEL, oneOf(random, Fault.values()));
        int count = work.steps.size();
        int step = fault == Fault.INTERRUPT ? random.nextInt(count) : 1 + random.nextInt(count - 2);
        int spins = 1 << random.nextInt(MAX_SPINS_LOG2);
        return new Plan(id, work, fault, step, oneOf(random, Timing.values()), spins);
    }

    @SafeVarargs
    private static <T> T oneOf(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
