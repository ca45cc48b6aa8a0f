/** A base class for state machines that keep their state in RocksDB. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // RocksDB is an automatic module
module dev.pando.rocksdb {
    requires static transitive org.jspecify;
    requires transitive dev.pando;
    requires transitive rocksdbjni;

    exports dev.pando.rocksdb;
}
