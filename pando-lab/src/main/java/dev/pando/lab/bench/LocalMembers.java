package dev.pando.lab.bench;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.cli.support.OwnUsage;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.cli.support.Usage;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.Supervision;
import dev.pando.lab.process.Workspace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A benchmark cluster whose members all run in this process, on loopback, each with its own directory. If a signal ends
 * the process, the members are closed and their temporary {@link Workspace} is deleted. Not thread-safe.
 */
final class LocalMembers implements LoadedCluster {
    private static final String LISTEN = "127.0.0.1:0";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path folder;
    private final IntFunction<RaftOptions> options;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final ShutdownHook hook;

    private LocalMembers(Workspace workspace, IntFunction<RaftOptions> options) {
        this.folder = workspace.folder();
        this.options = options;
        this.hook = Supervision.endWithProcess(this::closeAll, workspace);
    }

    /**
     * Starts one member and joins the others to it.
     *
     * @param options returns the options for a member number, from 0; the data directory is set here
     */
    static LocalMembers grow(int count, Workspace workspace, IntFunction<RaftOptions> options) {
        LocalMembers grown = new LocalMembers(workspace, options);
        try {
            grown.members.add(grown.optionsOf(0).start(LISTEN));
            for (int i = 1; i < count; i++) {
                grown.members.add(grown.optionsOf(i)
                        .join(LISTEN, List.of(grown.members.get(0).self().address())));
            }
            return grown;
        } catch (RuntimeException e) {
            grown.close();
            throw e;
        }
    }

    private RaftOptions optionsOf(int number) {
        return options.apply(number).dataDir(dataOf(number));
    }

    Path dataOf(int number) {
        return folder.resolve("member-" + (number + 1));
    }

    int count() {
        return members.size();
    }

    Member member(int number) {
        return members.get(number);
    }

    /** Waits for a member that considers itself leader, and returns its number. */
    int leader() throws InterruptedException {
        Await.until(() -> "a leader is elected", TIMEOUT, () -> leaderNow() >= 0);
        return leaderNow();
    }

    /** The number of a follower, or 0 in a one-member cluster. */
    int follower() throws InterruptedException {
        return members.size() == 1 ? 0 : (leader() + 1) % members.size();
    }

    private int leaderNow() {
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            if (member.term().leader().equals(Optional.of(member.self()))) {
                return i;
            }
        }
        return -1;
    }

    @Override
    public List<ClusterHandle> handles(Target at) throws InterruptedException {
        return List.of(ClusterHandle.of(members.get(at == Target.leader ? leader() : follower())));
    }

    @Override
    public Usage usage() {
        return OwnUsage.now(members);
    }

    /** Waits until all members have applied what the leader has applied. */
    void awaitApplied() throws InterruptedException {
        long index = members.get(leader()).status().appliedIndex();
        Await.until(
                () -> "all members have caught up",
                TIMEOUT,
                () -> members.stream().allMatch(member -> member.status().appliedIndex() >= index));
    }

    @Override
    public Stream<Path> folders() {
        return IntStream.range(0, members.size()).mapToObj(this::dataOf);
    }

    /** Restarts a member that was closed. */
    Member resume(int number) {
        Member resumed = optionsOf(number).resume(members.get(number).self().address());
        members.set(number, resumed);
        return resumed;
    }

    @Override
    public void close() {
        hook.remove();
        closeAll();
    }

    /** Closes all members, even if closing one of them fails. */
    private void closeAll() {
        List<CompletableFuture<Void>> closing = members.stream()
                .map(member -> CompletableFuture.runAsync(member::close))
                .toList();
        closing.forEach(CompletableFuture::join);
    }
}
