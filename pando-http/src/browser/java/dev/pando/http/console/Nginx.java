package dev.pando.http.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the system's nginx on loopback, with the example from {@code deploy/nginx}. */
final class Nginx implements AutoCloseable {
    private static final Path EXAMPLE = Path.of("..", "deploy", "nginx", "pando.conf");

    private final Path directory;
    private final int port;
    private Process process;

    Nginx(Path directory) throws IOException {
        this.directory = directory;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            this.port = free.getLocalPort();
        }
    }

    String url() {
        return "http://127.0.0.1:" + port + "/pando/";
    }

    /** @param passesHost false for nginx's default, which replaces the Host header and adds no other */
    void start(URI server, boolean passesHost) throws IOException {
        String location = Files.readString(EXAMPLE).replace("127.0.0.1:8080", server.getAuthority());
        Files.writeString(directory.resolve("nginx.conf"), """
            daemon off;
            pid nginx.pid;
            error_log stderr notice;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                proxy_max_temp_file_size 0;
                fastcgi_temp_path fastcgi;
                scgi_temp_path scgi;
                uwsgi_temp_path uwsgi;
                server {
                    listen 127.0.0.1:%d;
                    %s
                }
            }
            """.formatted(
                        port, passesHost ? location : location.replaceAll("proxy_set_header .*", "")));
        String program = Files.isExecutable(Path.of("/usr/sbin/nginx")) ? "/usr/sbin/nginx" : "nginx";
        process = new ProcessBuilder(program, "-p", directory.toString(), "-c", "nginx.conf", "-e", "stderr")
                .redirectErrorStream(true)
                .start();
        // nginx is listening once it logs the start of its workers.
        BufferedReader log = process.inputReader();
        List<String> lines = new ArrayList<>();
        for (String line = log.readLine(); line == null || !line.contains("start worker"); line = log.readLine()) {
            assertThat(line).as("the output of nginx, after %s", lines).isNotNull();
            lines.add(line);
        }
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroy();
            process.onExit().join();
        }
    }
}
