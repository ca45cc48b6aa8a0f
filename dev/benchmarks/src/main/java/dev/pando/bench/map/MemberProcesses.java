package dev.pando.bench.map;

import dev.pando.bench.load.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three members with a map, each in a process that a launcher starts. Closing them deletes their data. */
final class MemberProcesses implements AutoCloseable {
    static final String MAP = "m";
    private static final int MEMBERS = 3;

    private final String launcher;
    private final Path directory;
    private final List<String> addresses;
    private final List<Process> processes = new ArrayList<>();

    MemberProcesses(String launcher, Path scratch) throws IOException {
        this.launcher = launcher;
        this.directory = Files.createTempDirectory(scratch, "members-");
        this.addresses = LocalHost.freeAddresses(MEMBERS); // the first in their order bootstraps the cluster
    }

    void start() throws IOException {
        String peers = String.join(",", addresses);
        for (int i = 0; i < MEMBERS; i++) {
            String data = directory.resolve("member-" + i).toString();
            ProcessBuilder member = command(
                    launcher, "run", "--listen", addresses.get(i), "--peers", peers, "--data", data, "--map", MAP);
            member.environment().merge("PANDO_JVM", "-Xmx4g", (own, heap) -> heap + " " + own);
            processes.add(member.start());
        }
    }

    List<String> addresses() {
        return addresses;
    }

    void backUp() throws IOException, InterruptedException {
        String file = directory.resolve("backup").toString();
        int exitCode = command(launcher, "backup", file, "--via", addresses.get(0))
                .start()
                .waitFor();
        if (exitCode != 0) {
            throw new IOException("The backup failed with exit code " + exitCode + ". See " + log() + ".");
        }
    }

    private ProcessBuilder command(String... words) {
        return new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    }

    private Path log() {
        return directory.resolveSibling("members.log");
    }

    double meanResidentBytes() throws IOException {
        long kib = 0;
        for (Process process : processes) {
            String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
            kib += Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
        }
        return 1024.0 * kib / MEMBERS;
    }

    void kill() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        processes.clear();
    }

    @Override
    public void close() throws IOException {
        kill();
        LocalHost.deleteTree(directory);
    }
}
