package dev.pando.cli.lab.process;

import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.PandoFacade;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster whose members are child processes. {@link #close} and {@link #killNow} stop all of them. Any thread may
 * call {@link #killNow}; all other methods must be called from a single thread.
 */
public final class Cluster implements AutoCloseable {
    /** How long a member may take to start, to exit or to become a voter. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final Path folder;
    private final PlacementStrategy placements;
    private final List<String> tuning;
    private final PandoFacade library;
    private final @Nullable TlsOptions tls;
    /** The cluster's members, running or not, oldest first. */
    private final List<MemberProcess> members = new CopyOnWriteArrayList<>();

    private int launched;
    private volatile boolean isShuttingDown;

    /**
     * @param folder the parent of the members' directories
     * @param placements decides where each member runs
     * @param tuning command-line options for all members
     */
    public Cluster(Path folder, PlacementStrategy placements, List<String> tuning, PandoFacade library) {
        this(folder, placements, tuning, library, null);
    }

    /** @param tls the clients' TLS options, or null for plaintext; members get theirs on the command line */
    public Cluster(
            Path folder,
            PlacementStrategy placements,
            List<String> tuning,
            PandoFacade library,
            @Nullable TlsOptions tls) {
        this.folder = folder;
        this.placements = placements;
        this.tuning = List.copyOf(tuning);
        this.library = library;
        this.tls = tls;
    }

    public List<MemberProcess> members() {
        return List.copyOf(members);
    }

    /** The addresses of all members, running or not. */
    public List<String> addresses() {
        return members.stream().map(MemberProcess::address).toList();
    }

    /** Returns the oldest member other than the given one. */
    public MemberProcess otherThan(MemberProcess member) {
        return members.get(members.get(0) == member ? 1 : 0);
    }

    /** Starts the first member, then joins the others concurrently. */
    public void grow(int count) throws IOException, InterruptedException {
        launch("start", List.of()).awaitUp(TIMEOUT);
        join(count - 1);
    }

    /** Adds one member and waits until it is a voter. */
    public MemberProcess join() throws IOException, InterruptedException {
        return join(1).get(0);
    }

    /** Adds {@code count} members concurrently and waits until all are voters. */
    public List<MemberProcess> join(int count) throws IOException, InterruptedException {
        List<String> via = via();
        List<MemberProcess> joining = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            joining.add(launch("join", via));
        }
        for (MemberProcess member : joining) {
            member.awaitUp(TIMEOUT);
        }
        return joining;
    }

    /** Starts a join without waiting. The address is fixed in advance, so the member can be killed and restarted. */
    public MemberProcess startJoin() throws IOException, InterruptedException {
        List<String> via = via();
        MemberProcess member = newMemberAt(MemberProcess.freeAddress());
        launch(member, "join", via);
        return member;
    }

    /** Restarts a member that was killed while joining, so that it continues the join. */
    public void continueJoin(MemberProcess member) throws IOException, InterruptedException {
        launch(member, "join", via(member));
    }

    /**
     * Replaces a lost member with a new one and waits until that is a voter.
     *
     * @param sameAddress true to reuse the lost member's address, false to use a free loopback address
     */
    public MemberProcess replace(MemberProcess lost, boolean sameAddress) throws IOException, InterruptedException {
        return replace(lost, newMemberAt(sameAddress ? lost.address() : MemberProcess.freeAddress()));
    }

    /** Like {@link #replace(MemberProcess, boolean)}, using the next placement. */
    public MemberProcess replace(MemberProcess lost) throws IOException, InterruptedException {
        return replace(lost, newMember());
    }

    private MemberProcess replace(MemberProcess lost, MemberProcess member) throws IOException, InterruptedException {
        members.remove(lost);
        List<String> options = new ArrayList<>(via(member));
        options.add(lost.id());
        launch(member, "replace", options);
        member.awaitUp(TIMEOUT);
        return member;
    }

    /** Stops tracking a member that has left the cluster or never joined it. */
    public void forget(MemberProcess member) {
        members.remove(member);
    }

    /** Restarts a stopped member at its previous address and waits until it is up. */
    public void resume(MemberProcess member) throws IOException, InterruptedException {
        relaunch(member);
        member.awaitUp(TIMEOUT);
    }

    /** Like {@link #resume}, but does not wait until the member is up. */
    public void relaunch(MemberProcess member) throws IOException, InterruptedException {
        launch(member, "resume", List.of());
    }

    /** Asks a member to leave, and waits until it has left and its process has exited. */
    public Duration leave(MemberProcess member) throws InterruptedException {
        long startNs = System.nanoTime();
        try (PandoClient client = connect(List.of(member.address()))) {
            client.leave();
        }
        Duration took = Duration.ofNanos(System.nanoTime() - startNs);
        members.remove(member);
        int exitCode = member.awaitExit(TIMEOUT);
        if (exitCode != 0) {
            throw new CommandException("%s left, but its process %s: %s"
                    .formatted(
                            member,
                            exitCode < 0 ? "did not exit" : "exited with code " + exitCode,
                            member.lastErrorLine()));
        }
        return took;
    }

    /** Returns the leader according to a running member, waiting while there is none. */
    public Leader leader() throws InterruptedException {
        return Await.value(() -> "a leader is elected", TIMEOUT, this::leaderNow);
    }

    /** The leader according to a running member; empty if it knows none or no member responds within a few seconds. */
    public Optional<Leader> leaderNow() {
        return anyStatus().flatMap(status -> members.stream()
                .filter(MemberProcess::isRunning)
                .filter(member -> status.leader()
                        .map(id -> id.toString().equals(member.id()))
                        .orElse(false))
                .findFirst()
                .map(member -> new Leader(member, status.term())));
    }

    /** The cluster status as reported by the leader; empty if the response does not come from a leader. */
    public Optional<Status> status() {
        return anyStatus().filter(status -> status.leader().equals(Optional.of(status.self())));
    }

    /** The status as reported by any running member; empty if none is running or responds. */
    private Optional<Status> anyStatus() {
        List<String> running = runningAddresses();
        if (running.isEmpty()) {
            return Optional.empty();
        }
        try (PandoClient client = connect(running)) {
            return Optional.of(client.status());
        } catch (NoLeaderException e) {
            return Optional.empty();
        }
    }

    /** Returns a client that tries the given member first, then the following members in turn. */
    public PandoClient clientOf(int first) {
        List<String> via = new ArrayList<>(addresses());
        Collections.rotate(via, -first);
        return connect(via);
    }

    /** Returns {@code count} clients, each of which tries a different member first. */
    public List<PandoClient> clients(int count) {
        return IntStream.range(0, count).mapToObj(this::clientOf).toList();
    }

    /** Returns a client connected to one running member. */
    public PandoClient connectTo(MemberProcess member) {
        return library.connect(List.of(member.address()), TIMEOUT, tls);
    }

    /** Returns a client that bootstraps from the given addresses only. */
    public PandoClient connect(List<String> via) {
        return library.connect(via, CONNECT_TIMEOUT, tls);
    }

    /** Shuts all members down gracefully, and kills those that do not exit in time. */
    @Override
    public void close() {
        isShuttingDown = true;
        members.forEach(MemberProcess::close);
        try {
            for (MemberProcess member : members) {
                member.awaitExit(CLOSE_TIMEOUT);
            }
        } catch (InterruptedException e) {
            killNow();
            Thread.currentThread().interrupt();
        }
    }

    /** Kills all members with SIGKILL and waits until they are gone. Used when this process is exiting. */
    public void killNow() {
        isShuttingDown = true;
        members.forEach(MemberProcess::killNow);
        members.forEach(MemberProcess::awaitGone);
    }

    /** The addresses of the members whose process is alive. */
    public List<String> runningAddresses() {
        return members.stream()
                .filter(MemberProcess::isRunning)
                .map(MemberProcess::address)
                .toList();
    }

    private MemberProcess launch(String command, List<String> options) throws IOException, InterruptedException {
        MemberProcess member = newMember();
        launch(member, command, options);
        return member;
    }

    private MemberProcess newMember() throws IOException {
        launched++;
        return newMember(placements.placement(launched));
    }

    private MemberProcess newMemberAt(String address) throws IOException {
        launched++;
        return newMember(placements.placement(launched).at(address));
    }

    private MemberProcess newMember(MemberPlacement placement) throws IOException {
        checkNotShuttingDown();
        Path home = folder.resolve("member-" + launched);
        MemberProcess member = new MemberProcess(launched, home, placements.data(launched, home), placement);
        members.add(member);
        return member;
    }

    private void launch(MemberProcess member, String command, List<String> options)
            throws IOException, InterruptedException {
        checkNotShuttingDown();
        List<String> all = new ArrayList<>(options);
        all.addAll(tuning);
        member.launch(command, all);
        if (isShuttingDown) {
            member.killNow();
        }
    }

    private void checkNotShuttingDown() {
        if (isShuttingDown) {
            throw new CommandException("the cluster is shutting down");
        }
    }

    private List<String> via() {
        return viaAll(members.stream());
    }

    /** The {@code --via} option for a member that is already in the list: all other members. */
    private List<String> via(MemberProcess joiner) {
        return viaAll(members.stream().filter(member -> member != joiner));
    }

    private static List<String> viaAll(Stream<MemberProcess> members) {
        return List.of("--via", members.map(MemberProcess::address).collect(Collectors.joining(",")));
    }

    /**
     * The current leader.
     *
     * @param member its process
     * @param term its term
     */
    public record Leader(MemberProcess member, long term) {}
}
