package dev.pando.cli.lab.demo;

/**
 * Limits how far into the input the senders may go. The remaining lines are held back until the next demo step, so that
 * even a small input leaves something to append. The limit only increases.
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
