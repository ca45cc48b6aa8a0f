package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends requests to one member's HTTP server. */
public final class Http {
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final URI server;

    public Http(URI server) {
        this.server = server;
    }

    /** Sends a request and returns the response, whatever its status. Headers are pairs of name and value. */
    public HttpResponse<String> send(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest request = request(method, path, body, headers);
        return await(request, client.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
    }

    /** Sends a GET request; fails unless the status is 200. */
    public String get(String path) throws IOException, InterruptedException {
        return successfulBody(send("GET", path, ""));
    }

    public JsonNode getJson(String path) throws IOException, InterruptedException {
        return Json.parse(get(path));
    }

    /** Sends a POST request with a JSON body; fails unless the status is 200. */
    public JsonNode postJson(String path, String body) throws IOException, InterruptedException {
        return Json.parse(successfulBody(send("POST", path, body, "Content-Type", "application/json")));
    }

    private HttpRequest request(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.resolve(path))
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    private static String successfulBody(HttpResponse<String> response) throws IOException {
        if (response.statusCode() != 200) {
            throw new IOException(response.request() + " returned " + response.statusCode() + ": " + response.body());
        }
        return response.body();
    }

    private static <T> T await(HttpRequest request, CompletableFuture<T> response)
            throws IOException, InterruptedException {
        try {
            return response.get(Child.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(request + " failed: " + e, e);
        }
    }
}
