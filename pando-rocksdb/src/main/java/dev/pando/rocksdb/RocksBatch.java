package dev.pando.rocksdb;

/**
 * Reads and writes for one command. Reads see all earlier writes, including the command's own. If the command throws,
 * none of its writes remain.
 *
 * @apiNote Application API.
 * @since 0.3
 */
public interface RocksBatch extends RocksReader {

    /** Sets the value of a key. Both arrays are copied. */
    void put(byte[] key, byte[] value);

    /** Deletes a key, if it exists. */
    void delete(byte[] key);

    @Override
    RocksBatch family(String name);
}
