package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.client.groups.RemoteGroups;
import dev.pando.transport.HostPacket.Operation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Repeats an interrupted call while one of its requests is still on the way to a real host. */
@Timeout(60)
@Tag("slow")
final class InterruptedGroupsCallTest {
    private static final List<String> NAMES = List.of("g0", "g1", "g2", "g3");
    private static final RebalanceOptions ONE_AT_A_TIME =
            RebalanceOptions.defaults().parallelism(1);

    private LoopbackHosts hosts;
    private final List<Host> all = new ArrayList<>();
    private DelayingHostAccess access;
    private Groups groups;

    @BeforeEach
    void open(@TempDir Path folder) {
        hosts = new LoopbackHosts(folder);
        all.addAll(hosts.add(3));
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    private void connect() throws ReflectiveOperationException {
        access = new DelayingHostAccess(hosts.groups(all));
        groups = new RemoteGroups(access);
    }

    private void growToFour() throws ReflectiveOperationException {
        hosts.groups(all).create(NAMES, 3);
        all.add(hosts.add());
        connect();
    }

    private static void assertInterrupted(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(OutcomeUnknownException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    private void assertHealthy(int count) {
        assertThat(groups.list().groups()).hasSize(count).allSatisfy(group -> {
            assertThat(group.trouble()).isEmpty();
            assertThat(group.replicas()).hasSize(3);
        });
    }

    @Test
    void aRebalanceContinuesFromTheLateRequest() throws Exception {
        growToFour();
        access.interruptAt(Operation.JOIN_AS_READ_REPLICA);
        assertInterrupted(() -> groups.rebalance(ONE_AT_A_TIME));

        assertRebalanceCompletes();
    }

    @Test
    void aListenerThatThrowsFailsOnlyItsOwnCall() throws Exception {
        growToFour();
        access.hold(Operation.JOIN_AS_READ_REPLICA);
        RuntimeException mistake = new IllegalStateException("a bug in the listener");
        assertThatThrownBy(() -> groups.rebalance(RebalanceOptions.defaults().onProgress((step, left) -> {
                    throw mistake;
                })))
                .isSameAs(mistake);

        assertRebalanceCompletes();
    }

    private void assertRebalanceCompletes() {
        assertThat(groups.rebalance(ONE_AT_A_TIME).warnings()).isEmpty();

        assertHealthy(NAMES.size());
        assertThat(groups.list().hosts()).hasSize(4).allMatch(host -> host.replicas() == 3 && host.leaders() == 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"START", "JOIN"})
    void aCreationContinuesFromTheLateRequest(Operation late) throws Exception {
        connect();
        access.interruptAt(late);
        assertInterrupted(() -> groups.create("g", 3));

        assertThat(groups.ensure(List.of("g"), 3)).containsExactly("g");

        assertHealthy(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEAVE", "DELETE"})
    void aDeletionContinuesFromTheLateRequest(Operation late) throws Exception {
        connect();
        groups.create("g", 3);
        access.interruptAt(late);
        assertInterrupted(() -> groups.delete(List.of("g")));

        groups.delete(List.of("g"));

        assertThat(groups.list().groups()).isEmpty();
    }

    @Test
    void aLateStartIsNotRepeatedOnAnotherHost() throws Exception {
        connect();
        access.interruptAt(Operation.START);
        assertInterrupted(() -> groups.create("g", 1));

        // The first name takes the host that the late request goes to.
        assertThatThrownBy(() -> groups.create(List.of("a", "g"), 1)).isInstanceOf(GroupExistsException.class);

        assertThat(groups.list().groups()).extracting(GroupListing.Group::name).containsExactly("g");
    }

    @Test
    void aRequestThatNeverEndsDelaysOneChangeAndNoListing() throws Exception {
        connect();
        access.interruptAt(Operation.START);
        assertInterrupted(() -> groups.create("g", 1));
        access.dropHeldRequest();

        assertThat(groups.list().groups()).isEmpty();
        assertThat(access.timers()).isZero();

        groups.create("g", 1);
        groups.create("h", 1);
        assertThat(access.timers()).isOne();
    }

    @Test
    void noRequestIsSentAfterAnInterrupt() throws Exception {
        growToFour();
        Thread caller = Thread.currentThread();

        assertInterrupted(() -> groups.rebalance(ONE_AT_A_TIME.onProgress((step, left) -> caller.interrupt())));

        assertThat(access.sent()).containsOnlyOnce(Operation.JOIN_AS_READ_REPLICA);
    }

    @Test
    void anInterruptedResumeSaysHowToContinue() throws Exception {
        connect();
        groups.create("g", 3);
        access.interruptAt(Operation.RESUME);

        assertThatThrownBy(() -> groups.resume("g", all.get(0).address()))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageEndingWith("may still take effect. List the groups to see the outcome.");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void groupsReturnsOneInstanceSoThatCallsShareTheAbandonedRequests() {
        PandoClient client = hosts.connect(all);

        assertThat(client.groups()).isSameAs(client.groups());
    }
}
