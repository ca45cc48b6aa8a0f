package dev.pando.transport.tcp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Reads the hosts file that this JVM uses, whose lines hold an IP address and its names. Stateless. */
final class HostsFile {
    private HostsFile() {}

    /** Returns the addresses listed for a host; none if the file is missing or unreadable. */
    static List<InetAddress> lookUp(String host) {
        try {
            Path file = Path.of(System.getProperty("jdk.net.hosts.file", "/etc/hosts"));
            return find(host, Files.readAllLines(file, ISO_8859_1));
        } catch (IOException | InvalidPathException e) {
            return List.of();
        }
    }

    static List<InetAddress> find(String host, List<String> lines) {
        return lines.stream()
                .map(line -> line.split("#", 2)[0].strip().split("\\s+"))
                .filter(fields -> Arrays.stream(fields).skip(1).anyMatch(host::equalsIgnoreCase))
                .flatMap(fields -> parse(fields[0]))
                .distinct()
                .toList();
    }

    private static Stream<InetAddress> parse(String text) {
        try {
            return NameResolver.isIpAddress(text) ? Stream.of(InetAddress.getByName(text)) : Stream.empty();
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }
}
