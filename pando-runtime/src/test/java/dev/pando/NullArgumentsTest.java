package dev.pando;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.pando.core.membership.ClusterId;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.KeyStoreFile;
import dev.pando.transport.TlsOptions;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Passes null for each parameter of each public method in turn, and expects the call itself to throw. */
@Tag("real-clock")
@Tag("extended")
final class NullArgumentsTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<String> accepted = new ArrayList<>();

    private RaftOptions at(String name) {
        return TestOptions.realClock().segmentBytes(256 << 10).dataDir(dir.resolve(name));
    }

    @Test
    void optionsAndFactoriesRejectNull() throws ReflectiveOperationException {
        walk(Raft.class, null);
        walk(RaftOptions.class, at("1"));
        walk(HostOptions.class, HostOptions.defaults());
        walk(RebalanceOptions.class, RebalanceOptions.defaults());
        walk(CompactionPolicy.class, CompactionPolicy.never());
        walk(MachineType.class, WordCount.TYPE);
        walk(RegisteredMachine.class, new RegisteredMachine<>(WordCount.TYPE, WordCount::new));
        walk(TlsOptions.class, TlsOptions.of(dir, dir, dir));
        walk(KeyStoreFile.class, KeyStoreFile.of(dir, new char[0]));

        // The record's constructor takes a null alias and keyPassword, which select the defaults.
        assertThat(accepted)
                .containsExactly("dev.pando.transport.KeyStoreFile #2", "dev.pando.transport.KeyStoreFile #3");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aLogRejectsNull() throws ReflectiveOperationException {
        try (Member member = at("1").start(":0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()));
                Listener listener = member.log().listen(1)) {
            ClientSession session =
                    member.openClientSession(Duration.ofMinutes(1)).join();
            long head = member.log().head();

            walk(Member.class, member);
            walk(Log.class, member.log());
            walk(Sync.class, member.sync());
            walk(Listener.class, listener);
            walk(Flow.Publisher.class, member.log().publisher(1, Runnable::run));
            walk(ClientSession.class, session);
            walk(PandoClient.class, client);
            List<byte[]> holed = Arrays.asList(new byte[1], null);
            assertThatNullPointerException().isThrownBy(() -> member.log().appendAll(holed));
            assertThatNullPointerException().isThrownBy(() -> session.append(1, holed));
            assertThatNullPointerException().isThrownBy(() -> member.log().compactAsync(1, holed));
            List<String> via = Collections.singletonList(null);
            assertThatNullPointerException().isThrownBy(() -> at("2").join(":0", via));
            assertThatNullPointerException().isThrownBy(() -> PandoClient.connect(via));

            assertThat(accepted).isEmpty();
            assertThat(client.status().lastIndex()).isEqualTo(head);
        }
    }

    @Test
    void aHostAndItsClientRejectNull() throws ReflectiveOperationException {
        try (Host host = at("1").host("127.0.0.1:0", group -> Raft.options());
                PandoClient client = PandoClient.connect(List.of(host.address()))) {
            walk(Host.class, host);
            walk(Groups.class, client.groups());

            assertThat(accepted).isEmpty();
            assertThat(host.groups()).isEmpty();
        }
    }

    @Test
    void aStateMachineRejectsNullAndACodecThatReturnsIt() throws ReflectiveOperationException {
        Codec<String> lenient = new Codec<>() {
            @Override
            public byte[] encode(String value) {
                return "unencodable".equals(value) ? null : Codec.strings().encode(String.valueOf(value));
            }

            @Override
            public String decode(byte[] bytes) {
                return Codec.strings().decode(bytes);
            }
        };
        MachineType<String, Long> type = new MachineType<>("words", lenient, Codec.longs());
        try (Member member = at("1").machine(type, WordCount::new).start(":0");
                PandoClient client = PandoClient.connect(List.of(member.self().address()))) {
            ClientSession session =
                    member.openClientSession(Duration.ofMinutes(1)).join();
            long count = 0;
            for (Machine<String, Long> machine :
                    List.of(member.machine(type), client.machine(type), session.machine(type, 1))) {
                walk(Machine.class, machine);
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> machine.submitAsync("unencodable"))
                        .withMessage("The command codec of state machine 'words' returned null for a"
                                + " java.lang.String. Make encode() return the encoded bytes.");
                assertThat(accepted).isEmpty();
                assertThat(machine.submit(":0")).isEqualTo(++count);
            }
        }
    }

    @Test
    void aThreadFactoryThatReturnsNullFailsTheStartAndLeavesNothingBehind() throws InterruptedException {
        String address = ports.address();
        at("1").start(address).close();
        for (int limit = 0; limit < 5; limit++) {
            List<Thread> threads = new CopyOnWriteArrayList<>();
            int allowed = limit;
            ThreadFactory exhaustible = task -> {
                if (threads.size() == allowed) {
                    return null;
                }
                Thread thread = new Thread(task);
                thread.setDaemon(true);
                threads.add(thread);
                return thread;
            };
            assertThatIllegalStateException()
                    .isThrownBy(() -> at("1").threadFactory(exhaustible).resume(address))
                    .withMessageStartingWith("The configured thread factory returned null for pando-");
            for (Thread thread : threads) {
                thread.join();
            }
        }
        at("1").resume(address).close();
    }

    /** Records each parameter for which null does not cause a NullPointerException. */
    private void walk(Class<?> api, Object target) throws ReflectiveOperationException {
        List<Executable> calls = new ArrayList<>(List.of(api.getConstructors()));
        // The full constructor of TlsOptions takes null for each source of certificates that is not used.
        calls.removeIf(call ->
                api == TlsOptions.class && List.of(call.getParameterTypes()).contains(SSLContext.class));
        Arrays.stream(api.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .filter(method -> !List.of("equals", "isDue").contains(method.getName()))
                .forEach(calls::add);
        for (Executable call : calls) {
            Class<?>[] types = call.getParameterTypes();
            for (int hole = 0; hole < types.length; hole++) {
                if (types[hole].isPrimitive()) {
                    continue;
                }
                Object[] arguments = new Object[types.length];
                for (int i = 0; i < types.length; i++) {
                    arguments[i] = i == hole ? null : sample(call.getParameters()[i]);
                }
                Throwable thrown = invoke(call, target, arguments);
                if (!(thrown instanceof NullPointerException)) {
                    accepted.add(call.getName() + " #" + hole + (thrown == null ? "" : ": " + thrown));
                }
            }
        }
    }

    private static Throwable invoke(Executable call, Object target, Object[] arguments)
            throws ReflectiveOperationException {
        try {
            Object unused = call instanceof Method method
                    ? method.invoke(target, arguments)
                    : ((Constructor<?>) call).newInstance(arguments);
            return null;
        } catch (InvocationTargetException e) {
            return e.getCause();
        }
    }

    /** Returns a valid argument. No member or client starts with it, because another argument is null. */
    private Object sample(Parameter parameter) {
        Class<?> type = parameter.getType();
        Map<Class<?>, Object> samples = Map.ofEntries(
                Map.entry(Member.LeaderTask.class, (Member.LeaderTask) term -> {}),
                entry(long.class, 1L),
                entry(Object.class, ":0"),
                entry(
                        String.class,
                        Map.of("memberMark", TlsOptions.MEMBER, "expectedName", "member", "group", "g")
                                .getOrDefault(parameter.getName(), ":0")),
                entry(byte[].class, new byte[1]),
                entry(Duration.class, Duration.ofSeconds(1)),
                entry(Path.class, dir.resolve("file")),
                entry(Map.class, Map.of()),
                entry(List.class, List.of("127.0.0.1:0")),
                entry(TlsOptions.class, TlsOptions.of(dir, dir, dir)),
                entry(char[].class, new char[0]),
                entry(KeyStoreFile.class, KeyStoreFile.of(dir, new char[0])),
                entry(String[].class, new String[] {"127.0.0.1:0"}),
                entry(Consistency.class, Consistency.LOCAL),
                entry(MachineType.class, WordCount.TYPE),
                entry(Codec.class, Codec.strings()),
                entry(int.class, 1),
                entry(ClusterId.class, ClusterId.UNKNOWN),
                entry(RebalanceOptions.class, RebalanceOptions.defaults()),
                entry(HostOptions.class, HostOptions.defaults()),
                entry(Function.class, (Function<String, RaftOptions>) group -> Raft.options()),
                entry(Supplier.class, (Supplier<WordCount>) WordCount::new));
        assertThat(samples).containsKey(type);
        return samples.get(type);
    }
}
