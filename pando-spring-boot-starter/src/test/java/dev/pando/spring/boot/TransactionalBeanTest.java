package dev.pando.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.Sqlite;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** A transactional service whose handlers call an ordinary {@code @Transactional} bean. */
@Tag("extended")
@Tag("real-clock")
final class TransactionalBeanTest {
    record Add(List<String> emails) implements Command<Void> {}

    record Emails() implements Query<List<String>> {}

    static class Users {
        private final JdbcTemplate jdbc;

        Users(DataSource source) {
            jdbc = new JdbcTemplate(source);
        }

        @Transactional
        public void add(List<String> emails) {
            emails.forEach(email -> jdbc.update("INSERT INTO users (email) VALUES (?)", email));
        }

        @Transactional(readOnly = true)
        public List<String> emails() {
            return jdbc.queryForList("SELECT email FROM users WHERE added NOTNULL ORDER BY email", String.class);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Application {
        @Bean
        DataSource dataSource() {
            return Sqlite.dataSource();
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource source) {
            return new DataSourceTransactionManager(source);
        }

        @Bean
        Users users(DataSource source) {
            return new Users(source);
        }

        @Bean
        Handlers<?, ?> handlers(Users users) {
            return Service.named("users")
                    .command("add", Add.class)
                    .query("emails", Emails.class)
                    .transactional(Sqlite.schema("CREATE TABLE users (email UNIQUE, added DEFAULT CURRENT_TIMESTAMP)"))
                    .onVoidCommand(Add.class, (db, add) -> users.add(add.emails()))
                    .onQuery(Emails.class, (db, query) -> users.emails());
        }
    }

    @Test
    void failedCommandChangesNothingAndRowsSurviveARestart(@TempDir Path dir) {
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(PandoAutoConfiguration.class))
                .withUserConfiguration(Application.class)
                .withPropertyValues("pando.found=true", "pando.listen=:0", "pando.data-dir=" + dir);

        application.run(context -> {
            ServiceClient client = context.getBean(ServiceClient.class);
            client.submit(new Add(List.of("ann")));
            assertThatThrownBy(() -> client.submit(new Add(List.of("bob", "ann"))))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("UNIQUE");
            client.submit(new Add(List.of("cy")));
        });

        application.run(
                context -> assertThat(context.getBean(ServiceClient.class).read(new Emails()))
                        .containsExactly("ann", "cy"));
    }
}
