package dev.pando.cli.certs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.MapSubscription;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.tls.CertificateHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two clients connect to a real member with a certificate that expires after a few seconds. One client's files are
 * renewed in time, so its watch continues. The other's watch and its wait for a lock must fail, and name the expiry.
 */
@Tag("real-clock")
@Tag("slow")
final class ExpiringClientTest {
    private static final Duration BRIEF_VALIDITY = Duration.ofSeconds(8);
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path folder;

    private TlsOptions write(String name, Authority.Issued issued) throws IOException {
        return TlsOptions.of(
                Files.writeString(folder.resolve(name + ".crt"), issued.certificate()),
                Files.writeString(folder.resolve(name + ".key"), issued.key()),
                folder.resolve("ca.crt"));
    }

    private PandoClient connect(Member member, String name, Authority.Issued issued) throws IOException {
        return PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT, write(name, issued));
    }

    @Test
    void watchAndLockWaitFailWithTheCauseUnlessTheFilesWereRenewed() throws IOException {
        Validity day = Validity.ofDays(Instant.now(), 1);
        Authority authority = Authority.create(day);
        Files.writeString(folder.resolve("ca.crt"), authority.certificate());
        RaftOptions options = ReplicatedLock.register(ReplicatedMap.register(Raft.options(), "map"), "locks")
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(256 << 10)
                .dataDir(folder.resolve("data"))
                .tls(write("member", authority.member(List.of(CertificateHost.parse("localhost")), day)));
        try (Member member = options.start("127.0.0.1:0")) {
            ReplicatedLock.of(member, "locks").tryLock("job", "holder", HOUR);
            Authority.Issued brief = authority.client(
                    "ann", new Validity(day.from(), Instant.now().plus(BRIEF_VALIDITY)));
            try (PandoClient expiring = connect(member, "expiring", brief);
                    PandoClient renewed = connect(member, "renewed", brief);
                    MapSubscription<MapValue> expiringWatch =
                            ReplicatedMap.of(expiring, "map").watch("key", 0);
                    MapSubscription<MapValue> renewedWatch =
                            ReplicatedMap.of(renewed, "map").watch("key", 0)) {
                write("renewed", authority.client("ann", day));
                CompletableFuture<?> wait = ReplicatedLock.of(expiring, "locks").acquireAsync("job", "ann", HOUR, HOUR);

                assertThatThrownBy(() -> expiringWatch.next(RealClock.TIMEOUT)).hasMessageContaining("expired on");
                assertThat(wait)
                        .failsWithin(RealClock.TIMEOUT)
                        .withThrowableThat()
                        .withMessageContaining("expired on");

                ReplicatedMap.of(renewed, "map").put("key", new byte[] {1});
                assertThat(renewedWatch.next(RealClock.TIMEOUT)).isPresent();
            }
        }
    }
}
