package dev.pando.lab.demo;

/**
 * Limits how many lines of the demo's input file may be appended so far. The remaining lines are held back until the
 * next demo step, so that even a small file leaves something to append. The limit only increases. Thread-safe.
 */
final class Gate implements Throttle {
    private long limit;

    /** @param limit the number of lines that may pass initially */
    Gate(long limit) {
        this.limit = limit;
    }

    synchronized void openTo(long newLimit) {
        limit = Math.max(limit, newLimit);
        notifyAll();
    }

    @Override
    public synchronized boolean await(long line) throws InterruptedException {
        while (line >= limit) {
            wait();
        }
        return true;
    }
}
