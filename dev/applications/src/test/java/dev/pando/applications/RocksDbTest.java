package dev.pando.applications;

final class RocksDbTest extends ApplicationSuite {
    RocksDbTest() {
        super(RocksLedger.APPLICATION);
    }

    @Override
    boolean survivesInterrupts() {
        return true;
    }
}
