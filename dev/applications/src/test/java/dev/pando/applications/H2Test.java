package dev.pando.applications;

final class H2Test extends ApplicationSuite {
    H2Test() {
        super(H2Dialect.APPLICATION);
    }
}
