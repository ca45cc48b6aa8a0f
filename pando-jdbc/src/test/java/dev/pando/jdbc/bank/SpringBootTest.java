package dev.pando.jdbc.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.jdbc.PandoDriver;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.Scheduler;
import org.quartz.TriggerBuilder;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.actuate.jdbc.DataSourceHealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the {@link Bank} on a cluster of one. */
@Tag("real-clock")
@Tag("slow")
final class SpringBootTest {
    private static final CountDownLatch jobRan = new CountDownLatch(1);

    private String url;

    /** Quartz creates this by reflection. */
    public static final class Signal implements Job {
        @Override
        public void execute(JobExecutionContext context) {
            jobRan.countDown();
        }
    }

    @BeforeEach
    void chooseUrl(@TempDir Path dir) {
        url = "jdbc:pando:" + dir;
    }

    @AfterEach
    void stop() {
        PandoDriver.stop(url);
    }

    @Test
    void jpaTransactionsLoseNoUpdateAndTranslateErrors() {
        try (ConfigurableApplicationContext application = Bank.start(url)) {
            Bank bank = application.getBean(Bank.class);
            Accounts accounts = application.getBean(Accounts.class);

            // Both accounts start with 100 cents.
            IntStream.range(0, 60).parallel().forEach(i -> bank.transfer("ann", "bo", 1));

            assertThat(accounts.findAll()).extracting(account -> account.cents).containsExactly(40, 160);
            assertThat(accounts.save(new Account("cy")).id).isEqualTo(3);
            assertThatThrownBy(() -> accounts.save(new Account("ann")))
                    .isInstanceOf(DataIntegrityViolationException.class);
        }
    }

    @Test
    void healthIsDownOnceTheMemberCannotServe() {
        try (ConfigurableApplicationContext application = Bank.start(url)) {
            DataSourceHealthIndicator health = new DataSourceHealthIndicator(application.getBean(DataSource.class));
            assertThat(health.health().getStatus()).isEqualTo(Status.UP);

            PandoDriver.stop(url);

            assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
        }
    }

    @Test
    void springSessionStoresItsAttributes() {
        try (ConfigurableApplicationContext application = Bank.start(url)) {
            new ResourceDatabasePopulator(new ClassPathResource("org/springframework/session/jdbc/schema-sqlite.sql"))
                    .execute(application.getBean(DataSource.class));
            JdbcIndexedSessionRepository sessions = new JdbcIndexedSessionRepository(
                    application.getBean(JdbcTemplate.class), application.getBean(TransactionTemplate.class));

            assertThat(saveAndLoad(sessions, "tea")).isEqualTo("tea");
        }
    }

    private static <S extends Session> String saveAndLoad(SessionRepository<S> sessions, String basket) {
        S session = sessions.createSession();
        session.setAttribute("basket", basket);
        sessions.save(session);
        return sessions.findById(session.getId()).getAttribute("basket");
    }

    /** Quartz does not know SQLite, which accepts its SQL for PostgreSQL apart from {@code FOR UPDATE}. */
    @Test
    void quartzRunsAStoredJob() throws Exception {
        try (ConfigurableApplicationContext application = Bank.start(
                url,
                "--spring.quartz.job-store-type=jdbc",
                "--spring.quartz.jdbc.initialize-schema=always",
                "--spring.quartz.jdbc.platform=postgres",
                "--spring.quartz.properties.org.quartz.jobStore.selectWithLockSQL"
                        + "=SELECT * FROM {0}LOCKS WHERE SCHED_NAME = {1} AND LOCK_NAME = ?",
                "--spring.quartz.properties.org.quartz.jobStore.driverDelegateClass"
                        + "=org.quartz.impl.jdbcjobstore.PostgreSQLDelegate")) {
            Scheduler scheduler = application.getBean(Scheduler.class);

            scheduler.scheduleJob(
                    JobBuilder.newJob(Signal.class).storeDurably().build(),
                    TriggerBuilder.newTrigger().startNow().build());

            jobRan.await();
            assertThat(application.getBean(JdbcTemplate.class).queryForList("SELECT * FROM qrtz_job_details"))
                    .hasSize(1);
        }
    }
}
