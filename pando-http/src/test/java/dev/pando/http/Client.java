package dev.pando.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A plain HTTP client that knows only the server's address. */
public final class Client {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final URI base;
    private final HttpClient http;

    public Client(HttpServer server) {
        this(server, HTTP);
    }

    Client(HttpServer server, HttpClient http) {
        this.base = server.uri();
        this.http = http;
    }

    /** @param headers alternating names and values */
    public Response get(String path, String... headers) {
        return send("GET", path, "", headers);
    }

    public Response post(String path, String contentType, String body, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("Content-Type");
        all.add(contentType);
        return send("POST", path, body, all.toArray(String[]::new));
    }

    public Response postJson(String path, String body, String... headers) {
        return post(path, "application/json", body, headers);
    }

    public Response send(String method, String path, String body, String... headers) {
        try {
            HttpResponse<byte[]> response = http.send(request(method, path, body, headers), BodyHandlers.ofByteArray());
            return new Response(response);
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + path, e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Opens an event stream, which the caller must close. */
    public Stream follow(String path, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("Accept");
        all.add("text/event-stream");
        try {
            HttpResponse<InputStream> response =
                    http.send(request("GET", path, "", all.toArray(String[]::new)), BodyHandlers.ofInputStream());
            return new Stream(response);
        } catch (IOException e) {
            throw new UncheckedIOException(path, e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private HttpRequest request(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(base.resolve(path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    public static JsonNode json(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A response with all of its body. */
    public record Response(HttpResponse<byte[]> response) {
        public int status() {
            return response.statusCode();
        }

        public String text() {
            return new String(response.body(), StandardCharsets.UTF_8);
        }

        public JsonNode json() {
            return Client.json(text());
        }

        public List<JsonNode> lines() {
            return text().lines().map(Client::json).toList();
        }

        public String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }
    }

    /** Server-Sent Events. */
    public static final class Stream implements AutoCloseable {
        private final HttpResponse<InputStream> response;
        private final BufferedReader lines;

        private Stream(HttpResponse<InputStream> response) {
            this.response = response;
            this.lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        }

        public int status() {
            return response.statusCode();
        }

        /** Waits for the next event, skipping comments. */
        public Event next() {
            String id = "";
            String type = "message";
            for (String line = line(); ; line = line()) {
                if (line.startsWith("id: ")) {
                    id = line.substring(4);
                } else if (line.isEmpty()) {
                    id = ""; // a checkpoint is not part of the next event
                } else if (line.startsWith("event: ")) {
                    type = line.substring(7);
                } else if (line.startsWith("data: ")) {
                    return new Event(id, type, Client.json(line.substring(6)));
                }
            }
        }

        /** Waits for the next id. After {@link #next}, that is the checkpoint with which a browser would reconnect. */
        public String nextId() {
            String line = line();
            while (!line.startsWith("id: ")) {
                line = line();
            }
            return line.substring(4);
        }

        /** Waits for the next raw line. */
        public String line() {
            try {
                String line = lines.readLine();
                if (line == null) {
                    throw new IllegalStateException("The stream has ended.");
                }
                return line;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            try {
                response.body().close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public record Event(String id, String type, JsonNode data) {}

    /** Returns a response's status and the name of its problem, as in "404 not-found". */
    public static String problem(Response response) {
        return response.status() + " " + response.json().path("type").asText().replace("/problems/", "");
    }
}
