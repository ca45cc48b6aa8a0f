package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.Shop.FindOrder;
import com.example.Shop.FindStock;
import com.example.Shop.NoSuchOrder;
import com.example.Shop.OutOfStock;
import com.example.Shop.Place;
import com.example.Shop.Restock;
import com.example.Shop.Stock;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pando.CommandRejectedException;
import dev.pando.Member;
import dev.pando.QuotaExceededException;
import dev.pando.RaftException;
import dev.pando.service.Command;
import dev.pando.service.ServiceClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;

/** The shop's HTTP API. Every instance serves every request, whether or not it leads. */
public final class HttpFront implements AutoCloseable {
    private static final int MAX_BODY_BYTES = 8_192;
    private static final Duration LONG_POLL = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final Member member;
    private final ServiceClient shop;
    private final HttpServer server;

    private record Response(int status, Object body) {}

    private record Shortage(String error, long available) {}

    /** Starts to serve on a loopback port. A request blocks while it waits, so the executor must not queue others. */
    public HttpFront(Member member, int port, Executor executor) throws IOException {
        this.member = member;
        this.shop = Shop.SERVICE.of(member);
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        member.setAttribute("url", url());
        server.createContext("/", this::handle);
        server.setExecutor(executor);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private Response route(HttpExchange request) throws IOException {
        String[] path = request.getRequestURI().getPath().split("/", 3);
        String query = request.getRequestURI().getQuery();
        String route = request.getRequestMethod() + " /" + path[1] + (path.length == 3 ? "/*" : "");
        return switch (route) {
            case "POST /stock" -> submit(request, Restock.class, 200);
            case "POST /orders" -> submit(request, Place.class, 201);
            case "GET /stock/*" -> new Response(200, stock(new FindStock(path[2]), query));
            case "GET /orders/*" -> new Response(200, shop.read(new FindOrder(number("", path[2]))));
            case "GET /leader" -> new Response(200, member.leaderAttributes());
            default -> error(404, "There is no route " + route + ".");
        };
    }

    private Response submit(HttpExchange request, Class<? extends Command<?>> type, int status) throws IOException {
        byte[] body = request.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            request.getResponseHeaders().set("Connection", "close"); // the rest of the body stays unread
            return error(413, "The body exceeds " + MAX_BODY_BYTES + " bytes.");
        }
        Command<?> command = JSON.readValue(body, type);
        if (command == null) {
            return error(400, "The body must be a JSON object.");
        }
        String key = request.getRequestHeaders().getFirst("Idempotency-Key");
        ServiceClient client = key == null ? shop : shop.withKey(key);
        return new Response(status, client.submit(command));
    }

    private Stock stock(FindStock find, String query) {
        if (query == null) {
            return shop.read(find);
        }
        long wanted = number("atLeast=", query);
        return shop.await(find, stock -> stock.available() >= wanted, LONG_POLL).orElseGet(() -> shop.read(find));
    }

    private Response respondTo(HttpExchange request) {
        try {
            return route(request);
        } catch (OutOfStock e) {
            return new Response(409, new Shortage(e.getMessage(), e.available));
        } catch (NoSuchOrder e) {
            return error(404, e.getMessage());
        } catch (QuotaExceededException e) { // too many keys, or the tables are full
            return error(429, e.getMessage());
        } catch (CommandRejectedException e) { // the key belongs to another command, or a handler has failed
            return error(422, e.getMessage());
        } catch (RaftException e) { // the caller can safely repeat a request that has a key
            return error(503, e.getMessage());
        } catch (IllegalArgumentException e) {
            return error(400, e.getMessage());
        } catch (ValueInstantiationException e) { // a command's constructor has rejected a value
            return error(400, e.getCause().getMessage());
        } catch (JacksonException e) {
            return error(400, "The body is invalid: " + e.getOriginalMessage());
        } catch (IOException e) {
            return error(400, "The body is unreadable: " + e.getMessage());
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = respondTo(exchange);
            byte[] body = (JSON.writeValueAsString(response.body()) + "\n").getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().flush();
        }
    }

    private static long number(String prefix, String text) {
        if (!text.matches(prefix + "[0-9]{1,18}")) {
            throw new IllegalArgumentException("Expected " + prefix + "NUMBER, with 1 to 18 digits, but got: " + text);
        }
        return Long.parseLong(text.substring(prefix.length()));
    }

    private static Response error(int status, String message) {
        return new Response(status, Map.of("error", message));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
