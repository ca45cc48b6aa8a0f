package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.request.Format;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Many mostly idle clients that follow the log. */
@Tag("slow")
@Tag("real-clock")
class FollowersTest {
    private static final int MANY = Integer.getInteger("pando.followers", 1_000);

    /** The heap budget per stream, at which 10,000 streams fit into 512 MiB. */
    private static final long MAX_BYTES_EACH = (512L << 20) / 10_000;

    private static Member member;
    private static HttpServer server;

    @BeforeAll
    static void start() {
        member = Raft.options().ephemeral().start(":0");
        server = HttpServer.options().keepAlive(Duration.ofMillis(200)).start(member, ":0");
    }

    @AfterAll
    static void stop() {
        server.close();
        member.close();
    }

    @Test
    void manyIdleStreamsUseLittleHeapAndAllReceiveTheNextEntry() throws IOException {
        List<SocketChannel> followers = new ArrayList<>();
        try {
            long before = usedBytes();
            for (int i = 0; i < MANY; i++) {
                followers.add(follow());
            }
            for (SocketChannel follower : followers) {
                readUntil(follower, "\n:\n");
            }
            assertThat(server.followers()).isEqualTo(MANY);
            long each = (usedBytes() - before) / MANY;
            assertThat(each).as("bytes of heap for a follower").isLessThan(MAX_BYTES_EACH);

            new Client(server).postJson("/log", "{\"payload\": \"to all\"}");
            for (SocketChannel follower : followers) {
                readUntil(follower, "\"payload\":\"to all\"");
            }
        } finally {
            for (SocketChannel follower : followers) {
                follower.close();
            }
        }
        awaitNoFollowers();
    }

    /** Appends until all streams are closed. The server detects a disconnected client when a write fails. */
    private static void awaitNoFollowers() {
        Client client = new Client(server);
        while (server.followers() > 0) {
            client.postJson("/log", "{\"payload\": \"anybody?\"}");
        }
    }

    /** The server periodically sends a keep-alive, which is a comment or a blank line. */
    @ParameterizedTest
    @EnumSource(Format.class)
    void keepAliveDetectsADisconnectedClient(Format format) throws IOException {
        try (SocketChannel follower = follow(format.contentType())) {
            readUntil(follower, "\r\n\r\n");
            readUntil(follower, "\r\n" + new String(format.keepAlive(), StandardCharsets.US_ASCII) + "\r\n");
        }
        while (server.followers() > 0) {
            Thread.onSpinWait();
        }
        assertThat(server.followers()).isZero();
    }

    @Test
    void streamAboveTheLimitIsRejected() {
        try (HttpServer small = HttpServer.options().maxFollowers(1).start(member, ":0")) {
            Client client = new Client(small);
            try (Client.Stream first = client.follow("/log");
                    Client.Stream second = client.follow("/log")) {
                assertThat(first.status()).isEqualTo(200);
                assertThat(second.status()).isEqualTo(503);
            }
        }
    }

    @Test
    void closingTheMemberSendsAProblemEvent() {
        Member another = Raft.options().ephemeral().start(":0");
        HttpServer its = HttpServer.start(another, ":0");
        try (Client.Stream stream = new Client(its).follow("/log")) {
            another.close();
            Client.Event last = stream.next();
            assertThat(last.type()).isEqualTo("problem");
            assertThat(last.data().get("type").asText()).isEqualTo("/problems/closed");
        }
    }

    private static SocketChannel follow() throws IOException {
        return follow("text/event-stream");
    }

    private static SocketChannel follow(String accepted) throws IOException {
        SocketChannel channel = SocketChannel.open(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), server.uri().getPort()));
        channel.write(
                ByteBuffer.wrap(("GET /log?follow=true HTTP/1.1\r\nHost: localhost\r\nAccept: " + accepted + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII)));
        return channel;
    }

    private static void readUntil(SocketChannel channel, String expected) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(4 << 10);
        while (!new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8).contains(expected)) {
            if (channel.read(buffer) < 0) {
                throw new IOException("It has ended without " + expected);
            }
        }
    }

    private static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
