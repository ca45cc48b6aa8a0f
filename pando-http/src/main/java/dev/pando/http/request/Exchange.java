package dev.pando.http.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.access.Admission;
import dev.pando.http.access.Rights;
import dev.pando.http.connection.BatchingExecutor;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.service.values.DecodedSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.jspecify.annotations.Nullable;

/** An HTTP request and its response. Respond once, with {@link #respond}, {@link #fail} or {@link #startStream}. */
public final class Exchange {
    public static final String JSON = "application/json";
    public static final String LINES = "application/x-ndjson";
    public static final String BYTES = "application/octet-stream";
    public static final String EVENTS = "text/event-stream";

    /** Maximum body size of a request or response that shares a thread with others; see {@link BatchingExecutor}. */
    public static final int MAX_BATCHED_BODY_BYTES = 16 << 10;

    /** Maximum body size of an admin request. */
    private static final int MAX_ADMIN_BODY_BYTES = 64 << 10;

    /** Ordinary admin requests and renewals are smaller, and must succeed while other bodies fill the budget. */
    private static final int MAX_UNCOUNTED_BODY_BYTES = 2 << 10;

    /** Maximum size of a rejected request's body that is read and discarded. */
    private static final long MAX_DISCARDED_BYTES = 16 << 20;

    private static final long DEFAULT_PAGE_ITEMS = 1_000;
    private static final long MAX_PAGE_ITEMS = 10_000;

    public static final String PROBLEM = "application/problem+json";

    private final Request request;
    private final Response response;
    private final Callback callback;
    private final Executor executor;
    private final Executor responder;
    private final LongSupplier nanoTime;
    private final String parameter;
    private final Fields query;
    private final DisconnectProbe probe;

    /** Set before the endpoint runs; null for an open route. */
    private volatile @Nullable Admission admission;

    /**
     * @param executor the server's executor, which runs continuations of futures
     * @param responder runs the continuations that only send a small response
     * @param parameter the decoded path parameter, or empty if the route has none
     */
    public Exchange(
            Request request,
            Response response,
            Callback callback,
            Executor executor,
            Executor responder,
            LongSupplier nanoTime,
            String parameter,
            Fields query) {
        this.request = request;
        this.response = response;
        this.callback = callback;
        this.executor = executor;
        this.responder = responder;
        this.nanoTime = nanoTime;
        this.parameter = parameter;
        this.query = query;
        this.probe = new DisconnectProbe(request);
    }

    /** See {@link DisconnectProbe#isDisconnected}. */
    public boolean isDisconnected() {
        return probe.isDisconnected();
    }

    public void admittedBy(Admission decision) {
        admission = decision;
    }

    public Admission admission() {
        return Objects.requireNonNull(admission, "An open route has no admission.");
    }

    public Rights rights() {
        return admission().rights();
    }

    public Request request() {
        return request;
    }

    public String parameter() {
        return parameter;
    }

    public Optional<String> query(String name) {
        return Optional.ofNullable(query.getValue(name));
    }

    /** @throws ProblemException if the value is not an integer within the bounds */
    public Optional<Long> queryNumber(String name, long min, long max) {
        return query(name).map(text -> ClientText.number("'" + name + "'", text, min, max));
    }

    /** Returns the most keys, locks or items that a page of a listing may have. */
    public int pageLimit() {
        return queryNumber("limit", 1, MAX_PAGE_ITEMS)
                .orElse(DEFAULT_PAGE_ITEMS)
                .intValue();
    }

    public boolean queryFlag(String name) {
        String text = query(name).orElse("false");
        if (!text.equals("true") && !text.equals("false")) {
            throw ProblemException.invalid("'" + name + "' must be true or false, not '" + text + "'.");
        }
        return text.equals("true");
    }

    /** Returns whether the method is GET or HEAD. */
    public boolean isRead() {
        return "GET".equals(request.getMethod()) || isHead();
    }

    public boolean isHead() {
        return "HEAD".equals(request.getMethod());
    }

    /**
     * Returns the length of a request's body, or -1 if it is sent in chunks. A request with neither Content-Length nor
     * Transfer-Encoding has no body (RFC 9112, section 6.3).
     */
    public static long bodyLength(Request request) {
        return request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING) ? -1 : Math.max(0, request.getLength());
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(request.getHeaders().get(name));
    }

    /** Returns the request's content type in lower case without parameters, or empty if it has none. */
    public String contentType() {
        String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
        return type == null ? "" : type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the client prefers Server-Sent Events to the other types that the server sends. */
    public boolean wantsEvents() {
        return request.getHeaders().getQualityCSV(HttpHeader.ACCEPT).stream()
                .map(type -> type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT))
                .filter(List.of(EVENTS, JSON, LINES, BYTES)::contains)
                .findFirst()
                .equals(Optional.of(EVENTS));
    }

    /**
     * Reads the whole body and passes it to {@code use}. The body counts against the budget until the resulting future
     * completes. Fails with {@link Problem#TOO_LARGE} if the body is too large.
     *
     * @param maxBytes the maximum body size
     */
    public <T> CompletableFuture<T> withBody(
            int maxBytes, BodyBudget budget, Function<byte[], CompletableFuture<T>> use) {
        long length = bodyLength(request);
        if (length > maxBytes) {
            throw BodyReader.tooLarge(maxBytes);
        }
        BodyBudget.Share share = budget.share(length < 0 ? maxBytes : length);
        return body(maxBytes)
                .thenCompose(bytes -> {
                    share.resize(bytes.length);
                    return use.apply(bytes);
                })
                .whenComplete((done, failure) -> share.close());
    }

    /** Like {@link #withBody}, for JSON that decodes to a few strings or byte arrays. */
    public <T> CompletableFuture<T> withJsonBody(
            int maxBytes, BodyBudget budget, Function<byte[], CompletableFuture<T>> use) {
        return withBody(
                maxBytes,
                budget,
                json -> DecodedBodies.PROCESS.during(DecodedBodies.buffersOf(json), () -> use.apply(json)));
    }

    private CompletableFuture<byte[]> body(int maxBytes) {
        Content.Source paced = new RateCheckedBody(request, new MinimumRate(nanoTime));
        long length = bodyLength(request);
        int capacity = length < 0 ? maxBytes : (int) Math.min(length, maxBytes);
        CompletableFuture<byte[]> body = BodyReader.read(paced, capacity);
        if (body.isDone() && !request.getHeaders().contains(HttpHeader.EXPECT)) {
            return body; // it was sent with the headers, which have just been admitted
        }
        return body.thenApply(bytes -> {
            admission().recheck(); // a slow body can outlast its sender's rights
            return bytes;
        });
    }

    /** Reads the body as a JSON object that may have only the given fields. An empty body is an empty object. */
    public CompletableFuture<ObjectNode> jsonBody(String... fields) {
        return body(MAX_ADMIN_BODY_BYTES).thenApply(bytes -> {
            ObjectNode object = bytes.length == 0 ? Json.object() : parseObject(bytes);
            object.fieldNames().forEachRemaining(name -> {
                if (!List.of(fields).contains(name)) {
                    throw ProblemException.invalid("Unknown field '" + ClientText.brief(name)
                            + "' in the request body; allowed fields: " + String.join(", ", fields) + ".");
                }
            });
            admission().bodyParsed(object);
            return object;
        });
    }

    private static ObjectNode parseObject(byte[] json) {
        if (json.length <= MAX_UNCOUNTED_BODY_BYTES) {
            return Json.parseObject(json);
        }
        BodyBudget.Share share = DecodedBodies.PROCESS.reserve(DecodedSize.OF_TREE.bytesOf(json));
        try (share) {
            return Json.parseObject(json);
        }
    }

    /** Continues on a server thread when the future completes. A failure is sent as a problem response. */
    public <T> void then(CompletableFuture<T> future, Consumer<T> next) {
        CompletableFuture<?> unused =
                future.whenCompleteAsync((value, failure) -> continueWith(value, failure, next), executor);
    }

    /** Like {@link #then}, for a continuation that only sends a small response, and so may share a thread with others. */
    public <T> void thenRespond(CompletableFuture<T> future, Consumer<T> next) {
        CompletableFuture<?> unused =
                future.whenCompleteAsync((value, failure) -> continueWith(value, failure, next), responder);
    }

    /**
     * Like {@link #then}, but continues on the thread that completes the future. That may be the selector's thread,
     * so the continuation must be short and must not block.
     */
    <T> void thenInline(CompletableFuture<T> future, Consumer<T> next) {
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> continueWith(value, failure, next));
    }

    /**
     * Like {@link #then}, for a future that precedes any work on the request. The request's body has not been read if
     * it fails, and the request has had no effect.
     */
    public <T> void thenBegin(CompletableFuture<T> future, Consumer<T> next) {
        CompletableFuture<?> unused = future.whenCompleteAsync(
                (value, failure) -> {
                    try {
                        if (failure != null) {
                            throw ProblemException.ofRead(failure);
                        }
                        next.accept(value);
                    } catch (RuntimeException e) {
                        reject(e);
                    }
                },
                executor);
    }

    private <T> void continueWith(T value, @Nullable Throwable failure, Consumer<T> next) {
        if (failure != null) {
            fail(failure);
            return;
        }
        try {
            next.accept(value);
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    public Exchange header(String name, String value) {
        response.getHeaders().put(new HttpField(name, value));
        return this;
    }

    public void respond(JsonNode body) {
        respond(200, JSON, Json.bytes(body));
    }

    /** Responds with a body or, if this is a conditional read, with 304 or 412 as the conditions require. */
    public void respond(int status, String contentType, byte[] body) {
        if (status == 200 && isRead()) {
            Preconditions conditions = Preconditions.of(this);
            String tag = response.getHeaders().get(HttpHeader.ETAG);
            if (!conditions.passesIfMatch(tag)) {
                throw Preconditions.untagged(); // an endpoint with tags checks first, to report the current one
            }
            if (!conditions.passesIfNoneMatch(tag)) {
                sendNotModified();
                return;
            }
        }
        send(status, contentType, body);
    }

    /**
     * Sends 304 without Content-Length. A last write would add a length of 0, which is forbidden, and Jetty 12.0.9
     * closes the connection if given the length of the omitted body.
     */
    private void sendNotModified() {
        probe.stop(response);
        response.setStatus(304);
        response.write(false, ByteBuffer.allocate(0), callback);
    }

    private void send(int status, String contentType, byte[] body) {
        probe.stop(response);
        response.setStatus(status);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, contentType);
        response.getHeaders().put(HttpHeader.CONTENT_LENGTH, body.length);
        response.write(true, ByteBuffer.wrap(body), callback);
    }

    public void respond(int status, String text) {
        respond(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    /** Responds without a body. */
    public void respond(int status) {
        probe.stop(response);
        response.setStatus(status);
        callback.succeeded();
    }

    /** Responds with 204 if a write returns true, and otherwise with a problem. */
    public void confirm(CompletableFuture<Boolean> write, Supplier<ProblemException> otherwise) {
        thenRespond(write, done -> {
            if (!done) {
                throw otherwise.get();
            }
            respond(204);
        });
    }

    public void fail(Throwable failure) {
        probe.stop(response);
        if (response.isCommitted() || failure instanceof IOException) {
            callback.failed(failure); // the client is gone, or the response has already started
            return;
        }
        ProblemException problem = isRead() ? ProblemException.ofRead(failure) : ProblemException.of(failure);
        problem.challenge().ifPresent(challenge -> response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, challenge));
        if (problem.problem() == Problem.TOKEN_NEEDED && request.isSecure()) {
            // Close the connection, so that a client with a renewed certificate presents it on reconnecting.
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
        if (Resumption.needsEvent(this, problem)) {
            send(200, EVENTS, Resumption.event(problem));
        } else {
            send(problem.problem().status(), PROBLEM, Json.bytes(problem.json()));
        }
    }

    /**
     * Like {@link #fail}, for a request whose body has not been read. Discards the body first, unless it is very large,
     * because a client that is still sending would miss the response.
     */
    public void reject(Throwable failure) {
        long length = request.getLength();
        if (length <= 0 || length > MAX_DISCARDED_BYTES) {
            fail(failure);
        } else {
            Content.Source.consumeAll(request, Callback.from(() -> fail(failure), callback::failed));
        }
    }

    /** Jetty's response, to which a stream writes, and the callback that the stream completes at its end. */
    public record StreamTarget(Response response, Callback callback) {}

    /** Sets the status and content type of a streaming response. The caller writes its body. */
    public StreamTarget startStream(Format format) {
        probe.stop(response);
        response.setStatus(200);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, format.contentType());
        response.getHeaders().put("X-Accel-Buffering", "no"); // nginx would hold the lines back
        return new StreamTarget(response, callback);
    }
}
