package dev.pando.bench.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The ports and directories of a benchmark's members. Stateless. */
public final class LocalHost {
    private LocalHost() {}

    /** Returns unused loopback addresses, in sorted order. */
    public static List<String> freeAddresses(int count) throws IOException {
        Set<String> free = new TreeSet<>();
        while (free.size() < count) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                free.add("127.0.0.1:" + socket.getLocalPort());
            }
        }
        return List.copyOf(free);
    }

    public static void deleteTree(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
