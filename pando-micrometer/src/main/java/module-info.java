/** Micrometer metrics for a Pando member or host. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // Micrometer is an automatic module
module dev.pando.micrometer {
    requires static dev.pando.service;
    requires static transitive org.jspecify;
    requires transitive dev.pando;
    requires transitive micrometer.core;

    exports dev.pando.micrometer;
}
