package dev.pando.applications;

final class HeapTest extends ApplicationSuite {
    HeapTest() {
        super(HeapLedger.APPLICATION);
    }

    @Override
    boolean survivesInterrupts() {
        return true;
    }
}
