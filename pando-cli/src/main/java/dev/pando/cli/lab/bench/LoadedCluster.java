package dev.pando.cli.lab.bench;

import dev.pando.cli.support.Usage;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A cluster that is loaded. */
interface LoadedCluster extends AutoCloseable {

    /** Which member is asked. */
    enum Where {
        leader,
        follower
    }

    /** Ways to that member, among which the load is shared. */
    List<ClusterHandle> access(Where at) throws InterruptedException;

    /** What was used so far by all processes that have to do with it, this one included. */
    Usage usage() throws InterruptedException;

    /** Of each member's data. */
    Stream<Path> folders();

    /** Bytes of the files of the member that has most. */
    default long mostOnDisk() {
        return folders().mapToLong(DiskUse::of).max().orElse(0);
    }

    @Override
    void close();
}
