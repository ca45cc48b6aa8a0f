package dev.pando;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An application that lets a test throw or block inside any method that Pando calls.
 *
 * <p>Each such method is a <i>hook</i>, with a name such as "StateMachine.apply". A method with several uses has a
 * qualifier, as in "Codec.decode command". A test {@linkplain #arm arms} one hook with code. That code runs once, on
 * the thread that next calls the hook. Otherwise the state machine returns each command as its result.
 */
final class HookedApplication {
    /** The command that sets a deadline, and the query that has no result. */
    static final long WAIT = -1;

    private static final String NO_HOOK = "";

    final MachineType<Long, Long> type =
            new MachineType<>("hooked", new HookedCodec("command"), new HookedCodec("result"));
    final QueryType<Long, Long> queries = new QueryType<>(new HookedCodec("query"), new HookedCodec("query result"));

    /** Completes when an armed hook is first called, before the test's code runs. */
    final CompletableFuture<Void> reached = new CompletableFuture<>();

    private final AtomicReference<String> armed = new AtomicReference<>(NO_HOOK);
    private volatile Runnable code = () -> {};

    /** Whether commands need the role admin, without which Pando calls no hook that describes them. */
    private volatile boolean needsAdmin;

    void arm(String hook, Runnable inHook) {
        code = inHook;
        armed.set(hook);
    }

    void disarm() {
        arm(NO_HOOK, () -> {});
    }

    /** Called by each hook. If that hook is armed, disarms it and runs the test's code. */
    void hit(String hook) {
        String before = armed.getAndUpdate(current -> current.equals(hook) ? NO_HOOK : current);
        if (before.equals(hook)) {
            Runnable armedCode = code;
            reached.complete(null);
            armedCode.run();
        }
    }

    /** Returns options with a hooked state machine on the heap, and a {@link WordCount}. */
    RaftOptions options() {
        return optionsFor(NO_HOOK);
    }

    /** Returns options with a state machine of the kind that has this hook, and a {@link WordCount}. */
    RaftOptions optionsFor(String hook) {
        RaftOptions options = TestOptions.realClock()
                .segmentBytes(64 << 10)
                .machine(WordCount.TYPE, WordCount::new)
                .compaction(situation -> {
                    hit("CompactionPolicy.isDue");
                    return false;
                });
        needsAdmin = hook.equals("Codec.auditAction") || hook.equals("Codec.requiresAdminOfEverything");
        if (hook.equals("Codec.requiredRole") || hook.equals("Authorizer.allows") || needsAdmin) {
            options = options.authorizer((principal, role, group, machine) -> {
                if (role == AccessRole.WRITE) {
                    hit("Authorizer.allows");
                }
                return true;
            });
        }
        if (hook.startsWith("FileStateMachine")) {
            return options.machineInDirectory(type, context -> new InFiles());
        }
        boolean hasView = hook.startsWith("View");
        return options.machine(type, () -> new OnHeap(hasView));
    }

    private final class HookedCodec implements Codec<Long> {
        private final String subject;

        HookedCodec(String subject) {
            this.subject = subject;
        }

        @Override
        public byte[] encode(Long value) {
            hit("Codec.encode " + subject);
            return Codec.longs().encode(value);
        }

        @Override
        public Long decode(byte[] bytes) {
            // A command is decoded to validate its proposal, and again to apply it. Only the stack shows which.
            boolean isCheck = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().endsWith("CommandValidator")));
            hit("Codec.decode " + (isCheck ? "proposal" : subject));
            return Codec.longs().decode(bytes);
        }

        @Override
        public long resultChecksum(byte[] encoded) {
            hit("Codec.resultChecksum");
            return 0;
        }

        @Override
        public int requiredProtocolLevel(Long command) {
            hit("Codec.requiredProtocolLevel");
            return 1;
        }

        @Override
        public int requiredVersion(Long command) {
            hit("Codec.requiredVersion");
            return Codec.super.requiredVersion(command);
        }

        @Override
        public AccessRole requiredRole(byte[] request, AccessRole usual) {
            hit("Codec.requiredRole");
            return needsAdmin ? AccessRole.ADMIN : usual;
        }

        @Override
        public boolean requiresAdminOfEverything(byte[] encoded) {
            hit("Codec.requiresAdminOfEverything");
            return false;
        }

        @Override
        public String auditAction(byte[] encoded) {
            hit("Codec.auditAction");
            return "add";
        }

        @Override
        public boolean isUrgent(Long command) {
            hit("Codec.isUrgent");
            return false;
        }
    }

    private class OnHeap implements StateMachine<Long, Long>, ConcurrentQueryable<Long, Long>, AutoCloseable {
        private final boolean hasView;
        private long deadlineMs = NO_DEADLINE;

        OnHeap(boolean hasView) {
            hit("factory");
            this.hasView = hasView;
        }

        @Override
        public Long apply(CommandContext context, Long command) {
            hit("StateMachine.apply");
            deadlineMs = command == WAIT ? 0 : NO_DEADLINE;
            return command;
        }

        @Override
        public void endBatch() {
            hit("StateMachine.endBatch");
        }

        @Override
        public Long query(Long query) {
            hit("StateMachine.query");
            return query == WAIT ? null : query;
        }

        @Override
        public Optional<Boolean> mayInterruptQueries() {
            hit("StateMachine.mayInterruptQueries");
            return Optional.empty();
        }

        @Override
        public Optional<String> waitKey(Long query) {
            hit("StateMachine.waitKey");
            return Optional.empty();
        }

        @Override
        public Optional<Long> commandIfAbandoned(Long query) {
            hit("StateMachine.commandIfAbandoned");
            return Optional.empty();
        }

        @Override
        public Map<Long, Long> commandsIfSessionsEnded() {
            hit("StateMachine.commandsIfSessionsEnded");
            return Map.of();
        }

        @Override
        public Optional<Usage> usage() {
            hit("StateMachine.usage");
            return Optional.empty();
        }

        @Override
        public Optional<String> writeStall() {
            hit("StateMachine.writeStall");
            return Optional.empty();
        }

        @Override
        public OptionalLong migrationChecksum() {
            hit("StateMachine.migrationChecksum");
            return OptionalLong.empty();
        }

        @Override
        public OptionalInt nextMigration() {
            hit("StateMachine.nextMigration");
            return OptionalInt.empty();
        }

        @Override
        public long nextDeadlineMs() {
            hit("StateMachine.nextDeadlineMs");
            return deadlineMs;
        }

        @Override
        public void onDeadline(CommandContext context) {
            hit("StateMachine.onDeadline");
            deadlineMs = NO_DEADLINE;
        }

        @Override
        public void onIndexAdvanced(long index) {
            hit("StateMachine.onIndexAdvanced");
        }

        @Override
        public void snapshot(OutputStream out) {
            hit("StateMachine.snapshot");
        }

        @Override
        public void restore(InputStream in) {
            hit("StateMachine.restore");
        }

        @Override
        public Optional<View> view() {
            hit("StateMachine.view");
            return hasView ? Optional.of(new HookedView()) : Optional.empty();
        }

        @Override
        public QueryType<Long, Long> queryType() {
            hit("Queryable.queryType");
            return queries;
        }

        @Override
        public Long read(Long query) {
            hit("Queryable.read");
            return query == WAIT ? null : query;
        }

        @Override
        public Optional<String> waitKeyOfRead(Long query) {
            hit("Queryable.waitKeyOfRead");
            return Optional.empty();
        }

        @Override
        public Read<Long> beginRead(Long query) {
            hit("ConcurrentQueryable.beginRead");
            return new HookedRead();
        }

        @Override
        public void close() {
            hit("AutoCloseable.close");
        }
    }

    private final class InFiles extends OnHeap implements FileStateMachine<Long, Long> {
        InFiles() {
            super(false);
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) {
            hit("FileStateMachine.checkpoint");
            return () -> {
                hit("FileStateMachine.checkpoint task");
                return Set.of();
            };
        }

        @Override
        public Optional<Boolean> hasInitialState() {
            hit("FileStateMachine.hasInitialState");
            return Optional.of(false);
        }

        @Override
        public Optional<StoreMetrics> storeMetrics() {
            hit("FileStateMachine.storeMetrics");
            return Optional.empty();
        }
    }

    private final class HookedView implements StateMachine.View {
        @Override
        public void writeTo(OutputStream out) {
            hit("View.writeTo");
        }

        @Override
        public void release() {
            hit("View.release");
        }
    }

    private final class HookedRead implements ConcurrentQueryable.Read<Long> {
        @Override
        public Long run() {
            hit("Read.run");
            return 1L;
        }

        @Override
        public void close() {
            hit("Read.close");
        }
    }
}
