package dev.pando.lab.bench;

import dev.pando.cli.support.Usage;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The cluster under test in a benchmark. */
interface LoadedCluster extends AutoCloseable {

    /** The member that receives the requests. */
    enum Target {
        leader,
        follower
    }

    /** Returns handles to that member, across which the load is spread. */
    List<ClusterHandle> handles(Target at) throws InterruptedException;

    /** The cumulative resource usage of all processes involved, including this one. */
    Usage usage() throws InterruptedException;

    /** The members' data directories. */
    Stream<Path> folders();

    /** The size in bytes of the largest data directory. */
    default long maxDiskBytes() {
        return folders().mapToLong(DiskUse::of).max().orElse(0);
    }

    @Override
    void close();
}
