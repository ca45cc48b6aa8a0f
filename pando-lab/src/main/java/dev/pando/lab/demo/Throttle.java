package dev.pando.lab.demo;

/**
 * Decides when a line of the demo's input file may be appended. Each {@link Sender} calls it, on its own thread, before
 * each line.
 */
interface Throttle {

    /**
     * Waits until the line may be appended.
     *
     * @param line the position in the whole input, from 0
     * @return false if neither this line nor any later one will be admitted
     */
    boolean await(long line) throws InterruptedException;
}
