package dev.pando.compare;

import java.util.List;

/** Runs unmeasured load until the JIT compiler is nearly idle, because on a small host it competes with the library. */
final class WarmUp {
    static final String DEFAULT_SECONDS = "45";
    static final String DESCRIPTION = "Longest warm-up in seconds. It ends sooner once the JIT compiler is nearly idle."
            + " Default: ${DEFAULT-VALUE}.";

    private static final int MIN_PASSES = 4;
    private static final int MAX_PASSES = 10;

    /** The compiler counts as idle when it works for less than this share of a pass. */
    private static final double IDLE_SHARE = 0.05;

    private WarmUp() {}

    /** One kind of load, which runs for a given time. */
    interface Load {
        void run(double seconds) throws InterruptedException;
    }

    /** Alternates between the loads, so that the compiler sees all their code paths. Returns the seconds it took. */
    static double run(double maxSeconds, List<Load> loads) throws InterruptedException {
        long began = System.nanoTime();
        for (int pass = 1; pass <= MAX_PASSES && secondsSince(began) < maxSeconds; pass++) {
            long passBegan = System.nanoTime();
            long compileMs = Probe.compileMillis();
            for (Load load : loads) {
                load.run(maxSeconds / MAX_PASSES / loads.size());
            }
            double share = (Probe.compileMillis() - compileMs) / 1e3 / secondsSince(passBegan);
            if (pass >= MIN_PASSES && share < IDLE_SHARE) {
                break;
            }
        }
        return Json.round(secondsSince(began), 1);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
