package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.ACCESS_DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.PandoClient;
import dev.pando.access.AuditLog;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedQueue;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Checks how the audit log of a real server names changes of limits and exports of data. */
@Tag("slow")
@Tag("real-clock")
final class AuditActionsTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);
    private final Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
    private final List<String> actions = new CopyOnWriteArrayList<>();

    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            JsonNode line = Json.parse(event.getFormattedMessage());
            actions.add(
                    line.path("outcome").asText() + ": " + line.path("action").asText());
        }
    };

    @TempDir
    Path dir;

    @BeforeEach
    void recordAuditLog() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stopRecording() {
        logger.detachAppender(appender);
    }

    private int run(MemberInProcess server, String... words) {
        return cli.run(Stream.concat(Stream.of(words), Stream.of("--via", server.address()))
                .toArray(String[]::new));
    }

    private String accessFlag(String... statements) throws IOException {
        return "--access-file=" + Files.write(dir.resolve("policy"), List.of(statements));
    }

    @Test
    void limitsAndBackupsAreNamedWithoutAPolicy() throws Exception {
        try (MemberInProcess member =
                        MemberInProcess.run("start", dir.resolve("data"), "--map=m", "--locks=l", "--queue=q");
                PandoClient client = PandoClient.connect(member.address())) {
            run(member, "quota", "1MiB");
            run(member, "quota", "unlimited", "--locks=l");
            run(member, "quota", "--reset", "--queue=q");
            ReplicatedQueue.of(client, "q").limitDeliveries(3);
            run(member, "backup", dir.resolve("backup").toString());
        }

        assertThat(actions)
                .containsSubsequence(
                        "allowed: set quota to 1048576 bytes for */m",
                        "allowed: set quota to unlimited for */l",
                        "allowed: reset quota for */q",
                        "allowed: set delivery limit to 3 for */q",
                        "allowed: export backup")
                .doesNotContain("allowed: export entries");
    }

    @Test
    void deniedQuotaChangeIsNamedWithItsTargetAndValue() throws Exception {
        String policy = accessFlag("grant anonymous admin */m");
        try (MemberInProcess member = MemberInProcess.run("start", dir.resolve("data"), "--map=m", policy)) {
            assertThat(run(member, "quota", "1KiB")).isEqualTo(ACCESS_DENIED);
        }

        assertThat(actions).contains("denied: set quota to 1024 bytes for */m");
    }

    @Test
    void auditingWritesAlsoNamesReadsOfTheLog() throws Exception {
        String policy = accessFlag("grant anonymous read *", "audit writes");
        try (MemberInProcess member = MemberInProcess.run("start", dir.resolve("data"), "--http=127.0.0.1:0", policy)) {
            assertThat(run(member, "tail")).as(cli.err()).isZero();
            URI.create(member.http()).resolve("/log").toURL().openStream().close();
        }

        assertThat(actions).contains("allowed: tail log", "allowed: GET /log");
    }
}
