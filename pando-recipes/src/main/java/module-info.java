/** Ready-made replicated state machines: map, counter, lock, leader election and work queue. */
module dev.pando.recipes {
    requires static transitive org.jspecify;
    requires transitive dev.pando;

    exports dev.pando.recipes;
}
