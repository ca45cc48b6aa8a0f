/** Ready-made replicated state machines: map, counter, lock, leader election and work queue. */
module dev.pando.recipes {
    requires static transitive org.jspecify;
    requires transitive dev.pando;
    requires org.slf4j;

    exports dev.pando.recipes;
}
