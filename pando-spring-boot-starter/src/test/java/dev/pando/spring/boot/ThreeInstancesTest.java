package dev.pando.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Peer;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs several instances of an application, each with a member of the same cluster. */
@Tag("slow")
@Tag("real-clock")
final class ThreeInstancesTest {
    @TempDir
    Path dir;

    private final List<ConfigurableApplicationContext> running = new ArrayList<>();

    @SpringBootConfiguration
    @AutoConfigureWithoutDataSource
    static class Application {}

    private ConfigurableApplicationContext run(String name, String... arguments) {
        List<String> all = new ArrayList<>(Arrays.asList(arguments));
        all.add("--pando.data-dir=" + dir.resolve(name));
        all.add("--pando.maps=settings");
        all.add("--pando.election-timeout=" + RealClock.ELECTION_TIMEOUT);
        all.add("--logging.level.root=off");
        ConfigurableApplicationContext instance = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .run(all.toArray(String[]::new));
        running.add(instance);
        return instance;
    }

    private static Member member(ConfigurableApplicationContext instance) {
        return instance.getBean(Member.class);
    }

    private static ReplicatedMap settings(ConfigurableApplicationContext instance) {
        return instance.getBean(ReplicatedMap.class);
    }

    private static String colour(ConfigurableApplicationContext instance) {
        return new String(settings(instance).get("colour").orElseThrow().bytes(), UTF_8);
    }

    @AfterEach
    void close() {
        running.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void restartedLeaderRemainsAVoterAndCatchesUp() {
        ConfigurableApplicationContext first = run("one", "--pando.listen=:0", "--pando.found=true");
        String address = member(first).self().address();
        ConfigurableApplicationContext second = run("two", "--pando.listen=:0", "--pando.join=" + address);
        ConfigurableApplicationContext third = run("three", "--pando.listen=:0", "--pando.join=" + address);

        settings(second).put("colour", "green".getBytes(UTF_8));
        assertThat(colour(third)).isEqualTo("green");

        first.close(); // the leader transfers leadership and remains a member
        assertThat(member(second).roster().voters()).hasSize(3);
        settings(second).put("colour", "red".getBytes(UTF_8));

        ConfigurableApplicationContext again = run("one", "--pando.listen=" + address);
        assertThat(colour(again)).isEqualTo("red");
        assertThat(member(again).roster().voters()).hasSize(3);
    }

    @Test
    void anInstanceWithPeersListensOnItsOwnPortAndReplacesItsPredecessor() {
        ConfigurableApplicationContext first = run("one", "--pando.listen=:0", "--pando.found=true");
        String address = member(first).self().address();
        run("two", "--pando.listen=:0", "--pando.join=" + address);
        ConfigurableApplicationContext lost = run("lost", "--pando.listen=:0", "--pando.join=" + address);
        settings(first).put("colour", "green".getBytes(UTF_8));
        Peer predecessor = member(lost).self();
        lost.close();

        ConfigurableApplicationContext healed = run(
                "empty",
                "--pando.peers=" + address + ", " + predecessor.address(),
                "--pando.advertise=" + predecessor.address());

        assertThat(colour(healed)).isEqualTo("green");
        assertThat(member(healed).roster().voters()).hasSize(3).doesNotContain(predecessor);
    }

    @Test
    void peersExcludeFoundAndJoin() {
        assertThatThrownBy(() -> run("one", "--pando.peers=localhost", "--pando.found=true"))
                .hasStackTraceContaining("pando.peers replaces pando.found and pando.join");
    }

    @Test
    void leaveOnStopLeavesTheClusterAndRemovalBreaksLiveness() throws Exception {
        ConfigurableApplicationContext first = run("one", "--pando.listen=:0", "--pando.found=true");
        String address = member(first).self().address();
        ConfigurableApplicationContext guest =
                run("guest", "--pando.listen=:0", "--pando.join=" + address, "--pando.leave-on-stop=true");
        guest.close();
        assertThat(member(first).roster().voters())
                .containsExactly(member(first).self());

        ConfigurableApplicationContext removed = run("removed", "--pando.listen=:0", "--pando.join=" + address);
        Changes changes = new Changes();
        removed.addApplicationListener(changes);
        member(first).remove(member(removed).self().id());
        assertThat(changes.next.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                .isEqualTo(LivenessState.BROKEN);
    }

    @Test
    void anInstanceThatLeftJoinsAgainAtItsNextStart() {
        ConfigurableApplicationContext first = run("one", "--pando.listen=:0", "--pando.found=true");
        String[] guest = {
            "--pando.listen=:0", "--pando.join=" + member(first).self().address(), "--pando.leave-on-stop=true"
        };
        run("guest", guest).close();
        settings(first).put("colour", "green".getBytes(UTF_8));

        ConfigurableApplicationContext again = run("guest", guest);
        assertThat(colour(again)).isEqualTo("green");
        assertThat(member(again).roster().voters())
                .containsExactlyInAnyOrder(member(first).self(), member(again).self());
        again.close(); // while it has a quorum to leave through
    }

    private static final class Changes implements ApplicationListener<AvailabilityChangeEvent<?>> {
        private final CompletableFuture<AvailabilityState> next = new CompletableFuture<>();

        @Override
        public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
            next.complete(event.getState());
        }
    }
}
