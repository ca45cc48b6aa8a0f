package dev.pando.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.ClosedException;
import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.Log;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Peer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Sync;
import dev.pando.testsupport.RealClock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The fixture in which a snippet runs: a local cluster that starts members on demand, and the variables that snippets
 * use without declaring them. Only one scene runs at a time.
 */
public abstract class Scene implements AutoCloseable {
    /** The variables that snippets may use undeclared. Each is a method of this class. */
    static final List<String> NAMES = List.of(
            "dir",
            "file",
            "survivor",
            "lost",
            "member",
            "second",
            "third",
            "log",
            "sync",
            "client",
            "entry",
            "events",
            "registry");

    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int FIRST_PORT = 20_000;
    private static final int PORTS = 12_000;

    /** The number of applied entries after which a snippet is stopped, since listener loops never end. */
    private static final int MAX_APPLIED = 1;

    private static @Nullable Scene current;

    private final Map<String, Member> members = new LinkedHashMap<>();
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final List<Runnable> opened = new ArrayList<>();
    private @Nullable Path folder;
    private int applied;

    /** Runs the snippet. */
    public abstract void play() throws Exception;

    /** Registers the state machines that the snippet uses. */
    protected RaftOptions machines(RaftOptions options) {
        return options;
    }

    final void play(Path in) throws Exception {
        folder = in;
        current = this;
        try (this) {
            play();
        } catch (StopSnippet e) {
            // The snippet's endless loop was stopped.
        }
    }

    /** Returns the path of a directory that does not exist yet. */
    protected final Path dir() {
        return folder().resolve("dir");
    }

    /** Returns the path of a file that does not exist yet. */
    protected final Path file() {
        return folder().resolve("file");
    }

    protected final Member member() {
        return at("host1");
    }

    protected final Member second() {
        member();
        return at("host2");
    }

    protected final Member third() {
        second();
        return at("host3");
    }

    /** Returns a stopped member of a three-member cluster. */
    protected final Peer lost() {
        second();
        Member lost = at("host9");
        Peer peer = lost.self();
        lost.close();
        return peer;
    }

    /** Returns the data directory of one member of a stopped two-member cluster. */
    protected final Path survivor() {
        second().close();
        member().close();
        return folder().resolve("host1");
    }

    /** Returns a log that holds one data entry. */
    protected final Log log() {
        member().log().append("colour=green".getBytes(UTF_8));
        return member().log();
    }

    protected final Sync sync() {
        return member().sync();
    }

    protected final PandoClient client() {
        PandoClient client = PandoClient.connect(List.of(member().self().address()));
        opened.add(client::close);
        return client;
    }

    /** Returns the first entry, and starts a thread that acknowledges every entry as applied. */
    protected final Entry entry() {
        Member member = member();
        Thread program = new Thread(() -> follow(member), "program");
        program.setDaemon(true);
        program.start();
        return log().listen(1).next();
    }

    private static void follow(Member member) {
        try (Listener entries = member.log().listen(1)) {
            for (Entry entry : entries) {
                member.sync().ack(entry.index());
            }
        } catch (ClosedException e) {
            // The scene has ended.
        }
    }

    /** Stands in for the application's meter registry. */
    protected final MeterRegistry registry() {
        return new SimpleMeterRegistry();
    }

    protected final List<byte[]> events() {
        return List.of("colour=green".getBytes(UTF_8));
    }

    /** Stands in for the application's handling of an entry. */
    protected final void apply(Entry entry) {
        applied++;
        if (applied >= MAX_APPLIED) {
            throw new StopSnippet();
        }
    }

    /** Stands in for the application's handling of a snapshot event. */
    protected final void restore(byte[] event) {}

    protected final void leftOpen(Member member) {
        opened.add(member::close);
    }

    protected final void leftOpen(PandoClient client) {
        opened.add(client::close);
    }

    /** Replaces the default options in a snippet, so that a stall causes no election. */
    public static RaftOptions options() {
        return Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT);
    }

    /** Maps a listen address in a snippet to a free loopback port. Equal port numbers map to the same port. */
    public static String here(String address) {
        Scene scene = scene();
        String number = address.substring(address.lastIndexOf(':'));
        return "127.0.0.1:" + scene.ports.computeIfAbsent(number, each -> freePort());
    }

    /**
     * Maps a remote address in a snippet to a member that the snippet started on that {@code localhost} port, or else
     * to a member of the scene's cluster.
     */
    public static String there(String address) {
        Scene scene = scene();
        String number = address.substring(address.lastIndexOf(':'));
        if (address.startsWith("localhost") && scene.ports.containsKey(number)) {
            return here(address);
        }
        scene.member();
        return scene.at(address.substring(0, address.lastIndexOf(':'))).self().address();
    }

    /** Maps an absolute path into the scene's temporary directory. */
    public static Path path(String absolute) {
        return scene().folder().resolve(absolute.substring(1));
    }

    private static Scene scene() {
        if (current == null) {
            throw new IllegalStateException("No snippet is being run.");
        }
        return current;
    }

    private Path folder() {
        if (folder == null) {
            throw new IllegalStateException("The scene is not being played.");
        }
        return folder;
    }

    private Member at(String host) {
        Member there = members.get(host);
        if (there == null) {
            RaftOptions options =
                    machines(options()).segmentBytes(SEGMENT_BYTES).dataDir(folder().resolve(host));
            there = members.isEmpty()
                    ? options.start("127.0.0.1:0")
                    : options.join("127.0.0.1:0", List.of(member().self().address()));
            members.put(host, there);
        }
        return there;
    }

    /** Picks a port below the ephemeral range, so that no outgoing connection takes it before it is used. */
    static int freePort() {
        while (true) {
            int port = FIRST_PORT + ThreadLocalRandom.current().nextInt(PORTS);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException e) {
                // The port is in use. Try another.
            }
        }
    }

    /** Picks a port like {@link #freePort()}, other than those that were picked and are not bound yet. */
    static int freePort(Integer... taken) {
        int port = freePort();
        return List.of(taken).contains(port) ? freePort(taken) : port;
    }

    @Override
    public final void close() {
        Collections.reverse(opened);
        opened.forEach(Runnable::run);
        members.values().forEach(Member::close);
    }

    /** Thrown to end a snippet's endless loop. */
    private static final class StopSnippet extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
