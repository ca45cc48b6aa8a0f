package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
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

    /** Mounts the files that an example's Dockerfile copies. */
    void mountImage(Path example) throws IOException {
        for (String line : Files.readAllLines(example.resolve("Dockerfile"))) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("COPY")) {
                Path source = example.resolve(words[1]);
                assertThat(source).as("a file of the packaged example").exists();
                mount(source.toString(), words[2]);
            }
        }
    }

    /**
     * Returns where one container sees a path under {@code /etc/pando}. From then on, that container sees none of the
     * paths that {@link #mount} has put there for all.
     */
    Path ownMount(int number, String target) throws IOException {
        Files.createDirectories(ownMounts(number));
        return Path.of(local(number, target));
    }

    private Path ownMounts(int number) {
        return dir.resolve("mounts-" + number);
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

    /** Returns the sorted addresses of all members, as the CLI in a container reports them. Each must be a voter. */
    List<String> voters(int number, Map<String, String> environment) throws IOException, InterruptedException {
        String output = output(number, List.of("pando", "status", "--json"), environment);
        List<JsonObject> members = json(output).getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
        assertThat(members).allMatch(member -> member.get("role").getAsString().matches("leader|voter"));
        return members.stream()
                .map(member -> member.get("address").getAsString())
                .sorted()
                .toList();
    }

    /** Parses the CLI's output. Skips the line in which the JVM announces its options. */
    static JsonObject json(String output) {
        return JsonParser.parseString(output.substring(output.indexOf('{'))).getAsJsonObject();
    }

    /** Calls a container's plain HTTP server, and returns the body of its response, which must be a success. */
    String http(int number, String method, String path) throws IOException, InterruptedException {
        String curl = "curl --fail-with-body --silent --show-error --noproxy '*' -X " + method;
        return output(number, List.of("sh", "-c", curl + " http://0.0.0.0:8080" + path), Map.of());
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
        local.put("SERVER_ADDRESS", ip(number)); // for Spring's web server
        local.put("SERVER_PORT", String.valueOf(httpPort));
        local.putIfAbsent("JDK_JAVA_OPTIONS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 " + hostsFileOption());
        return local;
    }

    private String hostsFileOption() {
        return "-Djdk.net.hosts.file=" + dir.resolve("hosts");
    }

    private String local(int number, String text) {
        Path mounts = Files.exists(ownMounts(number)) ? ownMounts(number) : dir.resolve("mounts");
        return text.replace("0.0.0.0", ip(number))
                .replace("PANDO_JVM=", "PANDO_JVM='" + hostsFileOption() + " '") // hooks unset JDK_JAVA_OPTIONS
                .replace("127.0.0.1:8080", ip(number) + ":" + httpPort)
                .replace("/dev/tcp/127.0.0.1/8080", "/dev/tcp/" + ip(number) + "/" + httpPort)
                .replaceAll(":8080\\b", ":" + httpPort)
                .replaceAll(":10240\\b", ":" + raftPort)
                .replace("/var/lib/pando", volume(number).toString())
                .replace("/etc/pando", mounts.toString())
                .replace("/opt/app", dir.resolve("app").toString());
    }
}
