package dev.pando.lab.process;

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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A single Raft group whose members are child processes. See {@link Processes} for the threads that may call it. */
public final class Cluster extends Processes {
    private final Set<MemberProcess> witnesses = new HashSet<>();
    private int initialWitnesses;
    private List<String> fullMemberOptions = List.of();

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
        super(ProcessKind.MEMBER, folder, placements, tuning, library, tls);
    }

    /**
     * Makes {@link #grow} start this many of its members as witnesses.
     *
     * @param fullMemberOptions command-line options that witnesses do not get
     */
    public void useWitnesses(int count, List<String> fullMemberOptions) {
        this.initialWitnesses = count;
        this.fullMemberOptions = List.copyOf(fullMemberOptions);
    }

    public boolean isWitness(MemberProcess member) {
        return witnesses.contains(member);
    }

    /** Returns the oldest member other than the given one. */
    public MemberProcess otherThan(MemberProcess member) {
        return members().get(members().get(0) == member ? 1 : 0);
    }

    /** Starts the first member, then joins the others concurrently. */
    @Override
    public void grow(int count) throws IOException, InterruptedException {
        launch("start", List.of()).awaitUp(TIMEOUT);
        join(count - 1 - initialWitnesses);
        for (int i = 0; i < initialWitnesses; i++) {
            joinWitness();
        }
    }

    /** Adds a witness and waits until it is a voter. */
    public MemberProcess joinWitness() throws IOException, InterruptedException {
        MemberProcess witness = newMember();
        witnesses.add(witness);
        launch(witness, "join", via(witness));
        witness.awaitUp(TIMEOUT);
        return witness;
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
        if (isWitness(lost)) {
            witnesses.add(member);
        }
        forget(lost);
        List<String> options = new ArrayList<>(via(member));
        options.add(lost.id());
        launch(member, "replace", options);
        member.awaitUp(TIMEOUT);
        return member;
    }

    @Override
    public void relaunch(MemberProcess member) throws IOException, InterruptedException {
        launch(member, "resume", List.of());
    }

    @Override
    public int toleratedFailures() {
        return (members().size() - 1) / 2;
    }

    @Override
    public Optional<MemberProcess> soleLeader() {
        return leaderNow().map(Leader::member);
    }

    /** Asks a member to leave, and waits until it has left and its process has exited. */
    public Duration leave(MemberProcess member) throws InterruptedException {
        long startNs = System.nanoTime();
        try (PandoClient client = connect(List.of(member.address()))) {
            client.leave();
        }
        Duration took = Duration.ofNanos(System.nanoTime() - startNs);
        forget(member);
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
        return anyStatus()
                .flatMap(status -> members().stream()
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

    @Override
    void launch(MemberProcess member, String command, List<String> options) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(options);
        all.addAll(isWitness(member) ? List.of("--witness") : fullMemberOptions);
        super.launch(member, command, all);
    }

    private MemberProcess launch(String command, List<String> options) throws IOException, InterruptedException {
        MemberProcess member = newMember();
        launch(member, command, options);
        return member;
    }

    private List<String> via() {
        return viaAll(members().stream());
    }

    /** The {@code --via} option for a member that is already in the list: all other members. */
    private List<String> via(MemberProcess joiner) {
        return viaAll(members().stream().filter(member -> member != joiner));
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
