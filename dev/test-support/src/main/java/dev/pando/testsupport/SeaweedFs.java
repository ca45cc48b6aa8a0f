package dev.pando.testsupport;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An S3-compatible server on loopback, for tests and benchmarks. It runs the program {@code weed} from the
 * {@code PATH}, or the one that the system property {@code pando.weed} names. It needs neither JUnit nor the AWS SDK.
 * Closing an instance kills its process.
 */
public final class SeaweedFs implements AutoCloseable {
    /** The key of the only user, who may read, write and list every bucket, but may not create one. */
    public static final String ACCESS_KEY = "pando-test-access-key";

    public static final String SECRET_KEY = "pando-test-secret-key";

    private static final String HOST = "127.0.0.1";
    private static final List<String> SERVERS = List.of("master", "volume", "filer", "s3");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Is too large to be stored in the metadata, so that a write needs a volume. */
    private static final int PROBE_BYTES = 64 * 1024;

    private static final String USERS = """
            {"identities": [{
              "name": "pando",
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}],
              "actions": ["Read", "Write", "List"]
            }]}
            """.formatted(ACCESS_KEY, SECRET_KEY);

    private final Process process;
    private final Path log;

    /** The HTTP ports of {@link #SERVERS}, and then their gRPC ports. */
    private final List<Integer> ports;

    private final int filerPort;
    private final int s3Port;
    private final Thread shutdownHook;

    private SeaweedFs(Process process, Path log, List<Integer> ports) {
        this.process = process;
        this.log = log;
        this.ports = ports;
        this.filerPort = ports.get(SERVERS.indexOf("filer"));
        this.s3Port = ports.get(SERVERS.indexOf("s3"));
        this.shutdownHook = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Starts a server that keeps its data and its log in an empty directory, and waits until it accepts writes. */
    public static SeaweedFs start(Path directory) throws IOException, InterruptedException {
        Path home = Files.createDirectories(directory).toAbsolutePath();
        Files.writeString(home.resolve("users.json"), USERS);
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("pando.weed", "weed"),
                "server",
                "-dir=" + home,
                "-ip=" + HOST,
                "-ip.bind=" + HOST,
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.electionTimeout=1s",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=1000",
                "-volume.minFreeSpace=0",
                "-filer",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=users.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        List<Integer> ports = freePorts(2 * SERVERS.size());
        for (int i = 0; i < SERVERS.size(); i++) {
            command.add("-" + SERVERS.get(i) + ".port=" + ports.get(i));
            command.add("-" + SERVERS.get(i) + ".port.grpc=" + ports.get(SERVERS.size() + i));
        }
        Path log = home.resolve("weed.log");
        SeaweedFs server = new SeaweedFs(launch(command, home, log), log, ports);
        try {
            server.awaitStart();
        } catch (IOException | InterruptedException | RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    public URI endpoint() {
        return URI.create("http://" + HOST + ":" + s3Port);
    }

    /** Creates an empty bucket. */
    public void createBucket(String name) throws IOException {
        int status = send("POST", filerPort, "/buckets/" + name + "/");
        if (status != HttpURLConnection.HTTP_CREATED) {
            throw new IOException("Creating the bucket " + name + " failed with HTTP " + status + ".");
        }
    }

    /** Returns the system properties that direct the AWS SDK to this server. */
    public Map<String, String> systemProperties() {
        return Map.of(
                "aws.endpointUrl",
                endpoint().toString(),
                "aws.accessKeyId",
                ACCESS_KEY,
                "aws.secretAccessKey",
                SECRET_KEY,
                "aws.disableEc2Metadata",
                "true");
    }

    /** Returns the environment variables that direct the AWS SDK of another process to this server. */
    public Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL",
                endpoint().toString(),
                "AWS_ACCESS_KEY_ID",
                ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY",
                SECRET_KEY,
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        // No option moves these sockets into the server's directory.
        for (int i = 0; i < SERVERS.size(); i++) {
            int port = ports.get(SERVERS.size() + i);
            Files.deleteIfExists(Path.of("/tmp", "seaweedfs-" + SERVERS.get(i) + "-grpc-" + port + ".sock"));
        }
    }

    private static Process launch(List<String> command, Path home, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // SeaweedFS would make an administrator of the credentials in its environment.
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        builder.environment().put("TMPDIR", home.toString());
        try {
            return builder.start();
        } catch (IOException e) {
            throw new IOException(
                    "Cannot start SeaweedFS. Run `.ci/full s3`, put weed on the PATH, or set -Dpando.weed.", e);
        }
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.ofLiteral(HOST)));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private void awaitStart() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (!isReady()) {
            boolean hasExited = process.waitFor(POLL_INTERVAL);
            if (hasExited || System.nanoTime() - startNs > RealClock.TIMEOUT.toNanos()) {
                throw new IOException("SeaweedFS did not start. Its log is:\n" + Files.readString(log));
            }
        }
    }

    /** The master creates its first volume only about 15 s after its start. Until then, a write blocks. */
    private boolean isReady() {
        try {
            return send("GET", s3Port, "/status") == HttpURLConnection.HTTP_OK
                    && send("PUT", filerPort, "/ready") == HttpURLConnection.HTTP_CREATED;
        } catch (IOException e) {
            return false;
        }
    }

    /** Sends a request and returns its status. Only a PUT has content. */
    private static int send(String method, int port, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + HOST + ":" + port + path).toURL().openConnection();
        try {
            connection.setRequestMethod(method);
            connection.setReadTimeout(RealClock.TIMEOUT_MS);
            if (method.equals("PUT")) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/octet-stream");
                connection.getOutputStream().write(new byte[PROBE_BYTES]);
            }
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
