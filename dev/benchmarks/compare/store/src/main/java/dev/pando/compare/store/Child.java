package dev.pando.compare.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A member's JVM, which responds to each line of input with a line of output. It exits when its input ends. */
final class Child implements AutoCloseable {
    private static final String RESPONSE = "= ";

    private final Process process;
    private final BufferedReader responses;

    interface Handler {
        Object handle(String request, String argument) throws Exception;
    }

    /** Starts a class with this JVM's flags. Its arguments are the directory and then the others. */
    Child(Class<?> main, Path directory, String... arguments) throws IOException {
        this(directory, javaArguments(main, directory, arguments));
    }

    /** Starts a JVM with exactly these arguments. */
    Child(Path directory, List<String> javaArguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(javaArguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        Path.of(directory + ".log").toFile()));
        Path nativeLibraries = Files.createDirectories(Path.of(directory + ".lib"));
        builder.environment().put("ROCKSDB_SHAREDLIB_DIR", nativeLibraries.toString());
        process = builder.start();
        responses = process.inputReader(UTF_8);
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    private static List<String> javaArguments(Class<?> main, Path directory, String... arguments) {
        List<String> all = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        all.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName(), directory.toString()));
        all.addAll(List.of(arguments));
        return all;
    }

    /** Runs in the child, until its input ends. */
    static void serve(Handler handler) throws Exception {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            String[] words = line.split(" ", 2);
            String argument = words.length > 1 ? words[1] : "";
            Object response = handler.handle(words[0], argument);
            System.out.println(RESPONSE + response);
        }
    }

    /** Makes an uncaught exception end this JVM, which a member's threads would otherwise keep alive. */
    static void exitOnFailure() {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
    }

    static List<String> freeAddresses(int count) throws IOException {
        Set<String> addresses = new LinkedHashSet<>();
        while (addresses.size() < count) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                addresses.add("127.0.0.1:" + socket.getLocalPort());
            }
        }
        return List.copyOf(addresses);
    }

    void send(String request) throws IOException {
        process.outputWriter(UTF_8).append(request).append('\n').flush();
    }

    boolean hasResponded() throws IOException {
        return responses.ready() || !process.isAlive();
    }

    String receive() throws IOException {
        for (String line = responses.readLine(); line != null; line = responses.readLine()) {
            if (line.startsWith(RESPONSE)) {
                return line.substring(RESPONSE.length());
            }
        }
        throw exited();
    }

    String call(String request) throws IOException {
        send(request);
        return receive();
    }

    long cpuMs() {
        return process.info().totalCpuDuration().orElseThrow().toMillis();
    }

    /** Returns the bytes that the live threads with matching names have passed to write calls. */
    long writtenBytes(Predicate<String> threadName) throws IOException {
        long bytes = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                if (threadName.test(Files.readString(thread.resolve("comm")))) {
                    String writtenLine =
                            Files.readAllLines(thread.resolve("io")).get(1);
                    bytes += Long.parseLong(writtenLine.replace("wchar: ", ""));
                }
            }
        }
        return bytes;
    }

    /** Sends SIGKILL. */
    void kill() throws IOException {
        if (!process.isAlive()) {
            throw exited();
        }
        process.destroyForcibly().onExit().join();
    }

    private IOException exited() {
        return new IOException("A member exited unexpectedly. See the .log file next to its directory.");
    }

    /** Stops the member gracefully. */
    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}
