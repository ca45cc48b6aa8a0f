/** Deterministic simulation of Pando clusters, with fault injection, invariant checks and client history checkers. */
module dev.pando.testkit {
    requires static org.assertj.core;
    requires static org.junit.jupiter.api;
    requires static transitive org.jspecify;
    requires transitive dev.pando;
    requires org.slf4j;

    exports dev.pando.testkit;
    exports dev.pando.testkit.contract;
    exports dev.pando.testkit.inprocess;
    exports dev.pando.testkit.oracle;
    exports dev.pando.testkit.shrink;
    exports dev.pando.testkit.trace;

    opens dev.pando.testkit.contract; // JUnit calls the contracts' test methods
}
