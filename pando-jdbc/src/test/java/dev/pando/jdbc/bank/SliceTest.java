package dev.pando.jdbc.bank;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.autoconfigure.jdbc.AutoConfigureTestDatabase;
import org.springframework.boot.test.autoconfigure.orm.jpa.DataJpaTest;
import org.springframework.boot.test.autoconfigure.orm.jpa.TestEntityManager;
import org.springframework.test.annotation.DirtiesContext;

/** Uses Spring Boot's slice for JPA with the annotations that it needs on plain SQLite. */
@Tag("real-clock")
@Tag("slow")
@DataJpaTest(
        showSql = false,
        properties = {
            "spring.datasource.url=jdbc:pando:file:slice?mode=memory&cache=shared",
            "spring.flyway.locations=classpath:db/first",
            "spring.liquibase.enabled=false",
            "logging.level.root=off",
            "spring.main.banner-mode=off"
        })
@AutoConfigureTestDatabase(replace = AutoConfigureTestDatabase.Replace.NONE)
@DirtiesContext
final class SliceTest {
    @Autowired
    TestEntityManager entities;

    @Autowired
    Accounts accounts;

    /** The second run would violate the unique owner if the first were committed. */
    @RepeatedTest(2)
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SAME_THREAD) // Spring binds the transaction to its thread
    void eachTestIsRolledBack() {
        entities.persistAndFlush(new Account("cy"));

        assertThat(accounts.count()).isEqualTo(3); // the migration has created two accounts
    }
}
