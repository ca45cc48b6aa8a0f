package dev.pando.packages;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Runs the commands of containers as local processes. A hosts file gives each container's name a loopback address of its
 * own. Only ports, the wildcard address, paths and timeouts are changed in the command and the environment.
 */
final class Containers {
    private final Path dir;
    private final Installation installed;
    private final List<String> names;
    private final int raftPort;
    private final int httpPort;

    Containers(Path dir, List<String> names) throws IOException, InterruptedException {
        this.dir = dir;
        this.installed = Installation.in(dir);
        this.names = names;
        try (ServerSocket raft = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket http = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            raftPort = raft.getLocalPort();
            httpPort = http.getLocalPort();
        }
        Files.write(
                dir.resolve("hosts"),
                IntStream.range(0, names.size())
                        .mapToObj(number -> ip(number) + " " + names.get(number))
                        .toList());
    }

    private static String ip(int number) {
        return "127.0.0." + (number + 2);
    }

    /** Returns the installation, which runs commands unchanged. */
    Installation installation() {
        return installed;
    }

    String address(int number) {
        return names.get(number) + ":" + raftPort;
    }

    /** Runs the documented commands that create a StatefulSet's certificates and access file, and mounts those. */
    void prepareAsDocumented(String name) throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(Project.root().folder().resolve("docs/operations/deployment.md"));
        List<String> commands = lines.stream()
                .dropWhile(line -> !line.startsWith("pando certs '*." + name + "'"))
                .takeWhile(line -> !line.startsWith("kubectl"))
                .toList();
        output(0, List.of("sh", "-ec", String.join("\n", commands)), Map.of());
        mount("pando-tls-holders/member-_." + name, "/etc/pando/tls");
        mount("access.policy", "/etc/pando/access/access.policy");
    }

    /** Makes a path in the working directory appear under {@code /etc/pando} or {@code /opt/app} in every container. */
    void mount(String source, String target) throws IOException {
        Path link = Path.of(local(0, target));
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, dir.resolve(source));
    }

    Path volume(int number) {
        return dir.resolve("volume-" + number);
    }

    /** Creates a volume that every user may enter, as a container engine or a provisioner does. */
    void mountOpenVolume(int number) throws IOException {
        Files.createDirectory(volume(number));
        Files.setPosixFilePermissions(volume(number), PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    /** Returns what the group and other users may do with each entry of a volume, such as {@code r-xr-x}. */
    List<String> rightsOfOthersIn(int number) throws IOException {
        List<String> rights = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(volume(number))) {
            for (Path entry : entries) {
                String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(entry));
                rights.add(mode.substring(3));
            }
        }
        return rights;
    }

    Process start(int number, List<String> command, Map<String, String> environment) throws IOException {
        return installed.start(local(number, command), local(number, environment));
    }

    /** Runs a command that must succeed, and returns its output. */
    String output(int number, List<String> command, Map<String, String> environment)
            throws IOException, InterruptedException {
        return installed.output(local(number, command), local(number, environment));
    }

    void killAll() throws InterruptedException {
        installed.killAll();
    }

    private List<String> local(int number, List<String> command) {
        return command.stream().map(word -> local(number, word)).toList();
    }

    private Map<String, String> local(int number, Map<String, String> environment) {
        Map<String, String> local = new TreeMap<>();
        environment.forEach((name, value) -> local.put(name, local(number, value)));
        local.put("PANDO_TIMEOUT", "2m"); // for clients on a loaded host
        local.put("PANDO_ELECTION_TIMEOUT", RealClock.ELECTION_TIMEOUT.toMillis() + "ms");
        local.putIfAbsent("JDK_JAVA_OPTIONS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 " + hostsFileOption());
        return local;
    }

    private String hostsFileOption() {
        return "-Djdk.net.hosts.file=" + dir.resolve("hosts");
    }

    private String local(int number, String text) {
        return text.replace("0.0.0.0", ip(number))
                .replace("PANDO_JVM=", "PANDO_JVM='" + hostsFileOption() + " '") // hooks unset JDK_JAVA_OPTIONS
                .replace("127.0.0.1:8080", ip(number) + ":" + httpPort)
                .replaceAll(":8080\\b", ":" + httpPort)
                .replaceAll(":10240\\b", ":" + raftPort)
                .replace("/var/lib/pando", volume(number).toString())
                .replace("/etc/pando", dir.resolve("mounts").toString())
                .replace("/opt/app", dir.resolve("app").toString());
    }
}
