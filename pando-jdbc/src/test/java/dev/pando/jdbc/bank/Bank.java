package dev.pando.jdbc.bank;

import java.util.Map;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.jooq.JooqAutoConfiguration;
import org.springframework.boot.autoconfigure.liquibase.LiquibaseAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.annotation.Transactional;

/** Moves money with Spring Data JPA behind HikariCP. Flyway creates its schema. */
@SpringBootApplication(exclude = {LiquibaseAutoConfiguration.class, JooqAutoConfiguration.class})
class Bank {
    private final Accounts accounts;

    Bank(Accounts accounts) {
        this.accounts = accounts;
    }

    /** @param arguments further properties, each as {@code --name=value} */
    static ConfigurableApplicationContext start(String url, String... arguments) {
        SpringApplication application = new SpringApplication(Bank.class);
        application.setBannerMode(Banner.Mode.OFF);
        application.setDefaultProperties(Map.of(
                "spring.datasource.url",
                url,
                "spring.flyway.locations",
                "classpath:db/first",
                "logging.level.root",
                "off"));
        return application.run(arguments);
    }

    @Transactional
    public void transfer(String from, String to, int cents) {
        accounts.findByOwner(from).orElseThrow().cents -= cents;
        accounts.findByOwner(to).orElseThrow().cents += cents;
    }
}
