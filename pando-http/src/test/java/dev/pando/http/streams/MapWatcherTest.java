package dev.pando.http.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.ServedMap;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Format;
import dev.pando.recipes.ReplicatedMap;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory that a watch uses for a slow client. */
@Tag("real-clock")
class MapWatcherTest {
    private static final int KEYS = 10;

    /** A write that the client has not consumed yet. */
    private record Chunk(String text, Callback taken) {}

    private final Queue<Chunk> written = new ArrayDeque<>();

    @Test
    void backlogIsWrittenInChunks() {
        ServedMap map = new ServedMap("map");
        try (Member member = map.register(Raft.options().ephemeral()).start(":0")) {
            MapWatcher watcher =
                    MapWatcher.ofPrefix(new MapChanges(ReplicatedMap.of(member, map.name()), Runnable::run), "");
            watcher.begin(streamFor(watcher), null);
            for (int i = 0; i < KEYS; i++) {
                watcher.changed("" + i, 1, new byte[MapWatcher.CHUNK_BYTES / 4]);
            }

            List<Integer> changes = new ArrayList<>();
            for (Chunk chunk = written.poll(); chunk != null; chunk = written.poll()) {
                changes.add(chunk.text().split("data: ", -1).length - 1);
                chunk.taken().succeeded();
            }
            assertThat(changes)
                    .as("changes in the opening write and in each chunk")
                    .containsExactly(0, 4, 4, 2);
        }
    }

    private StreamingResponse streamFor(MapWatcher watcher) {
        Request request = (Request) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Request.class}, (proxy, method, arguments) -> null);
        Response response = (Response) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Response.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("write");
                    String text = StandardCharsets.UTF_8
                            .decode((ByteBuffer) arguments[1])
                            .toString();
                    written.add(new Chunk(text, (Callback) arguments[2]));
                    return null;
                });
        Exchange exchange = new Exchange(
                request, response, Callback.NOOP, Runnable::run, Runnable::run, System::nanoTime, "", new Fields());
        return new StreamingResponse(
                exchange,
                response,
                Callback.NOOP,
                Format.EVENTS,
                watcher,
                new MemberStreams(new ActiveStreams(1, 1_000, () -> Long.MAX_VALUE)));
    }
}
