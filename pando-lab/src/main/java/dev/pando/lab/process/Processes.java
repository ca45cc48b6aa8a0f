package dev.pando.lab.process;

import dev.pando.PandoClient;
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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The child processes of a cluster. Here, a member is one such process, even if it is a host of many groups.
 * {@link #close} and {@link #killNow} stop all of them. Any thread may call {@link #killNow}; all other methods must be
 * called from a single thread.
 */
public abstract sealed class Processes implements AutoCloseable permits Cluster, HostCluster {
    /** How long a member may take to start, to exit or to become a voter. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final ProcessKind kind;
    private final Path folder;
    private final PlacementStrategy placements;
    private final List<String> tuning;
    private final PandoFacade library;
    private final @Nullable TlsOptions tls;
    /** The cluster's members, running or not, oldest first. */
    private final List<MemberProcess> members = new CopyOnWriteArrayList<>();

    private int launched;
    private volatile boolean isShuttingDown;

    Processes(
            ProcessKind kind,
            Path folder,
            PlacementStrategy placements,
            List<String> tuning,
            PandoFacade library,
            @Nullable TlsOptions tls) {
        this.kind = kind;
        this.folder = folder;
        this.placements = placements;
        this.tuning = List.copyOf(tuning);
        this.library = library;
        this.tls = tls;
    }

    /** Starts the cluster with this many members, and waits until it serves clients. */
    public abstract void grow(int count) throws IOException, InterruptedException;

    /** Like {@link #resume}, but does not wait until the member is up. */
    public abstract void relaunch(MemberProcess member) throws IOException, InterruptedException;

    /** How many members may fail, whichever they are, while every group keeps a majority. */
    public abstract int toleratedFailures();

    /** The member that leads the whole cluster; empty if none is known. */
    public abstract Optional<MemberProcess> soleLeader();

    public List<MemberProcess> members() {
        return List.copyOf(members);
    }

    /** The addresses of all members, running or not. */
    public List<String> addresses() {
        return members.stream().map(MemberProcess::address).toList();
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
        return connect(via, CONNECT_TIMEOUT);
    }

    PandoClient connect(List<String> via, Duration timeout) {
        return library.connect(via, timeout, tls);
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

    MemberProcess newMember() throws IOException {
        launched++;
        return newMember(placements.placement(launched));
    }

    MemberProcess newMemberAt(String address) throws IOException {
        launched++;
        return newMember(placements.placement(launched).at(address));
    }

    private MemberProcess newMember(MemberPlacement placement) throws IOException {
        checkNotShuttingDown();
        Path home = folder.resolve(kind.label() + "-" + launched);
        MemberProcess member = new MemberProcess(kind, launched, home, placements.data(launched, home), placement);
        members.add(member);
        return member;
    }

    void launch(MemberProcess member, String command, List<String> options) throws IOException, InterruptedException {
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
}
