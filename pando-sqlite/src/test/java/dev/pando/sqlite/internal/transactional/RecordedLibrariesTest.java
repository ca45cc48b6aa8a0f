package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.util.List;
import java.util.function.Consumer;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs real SQL libraries on {@link Sqlite#dataSource} in transactional handlers. */
@Tag("extended")
final class RecordedLibrariesTest extends RecordedFixture {
    static final List<Named<SqlLibrary>> LIBRARIES = List.of(
            named("JDBI", new SqlLibrary.WithJdbi()),
            named("jOOQ", new SqlLibrary.WithJooq()),
            named("Spring", SqlLibrary.WithSpring.create()),
            named("MyBatis", new SqlLibrary.WithMyBatis()),
            named("Hibernate", new SqlLibrary.WithHibernate()));

    /** On SQLite, Hibernate takes such ids from a table, through a second connection. */
    @Entity(name = "Note")
    static class Note {
        @Id
        @GeneratedValue
        Long id;
    }

    @ParameterizedTest
    @FieldSource("LIBRARIES")
    void committedTransactionReachesEveryMemberWithItsGeneratedIds(SqlLibrary library) throws Exception {
        pair.evaluate(db -> library.inTransaction(inserts -> {
            long id = inserts.add(10);
            inserts.add((int) id + 100);
        }));

        assertThat(pair.replicated("SELECT id, v FROM t")).isEqualTo("1|10 2|101");
        assertThat(RecordedPair.<List<Integer>>read(pair.leader, db -> library.values()))
                .containsExactly(10, 101);
    }

    @ParameterizedTest
    @FieldSource("LIBRARIES")
    void caughtFailureUndoesOnlyItsTransaction(SqlLibrary library) throws Exception {
        pair.evaluate(db -> {
            rows(db, insert(1));
            assertThatThrownBy(() -> library.inTransaction(inserts -> {
                        inserts.add(2);
                        inserts.add(2);
                    }))
                    .hasStackTraceContaining("UNIQUE");
            library.inTransaction(inserts -> inserts.add(3));
            assertThat(library.values()).containsExactly(1, 3);
        });

        assertThat(pair.replicated(VALUES)).isEqualTo("1 3");
    }

    @ParameterizedTest
    @FieldSource("LIBRARIES")
    void handlerThatThrowsUndoesTheLibrarysCommit(SqlLibrary library) throws Exception {
        assertThatThrownBy(() -> pair.evaluate(db -> {
                    library.inTransaction(inserts -> inserts.add(1));
                    throw new IllegalStateException("after the commit");
                }))
                .hasMessage("after the commit");
        pair.evaluate(db -> library.inTransaction(inserts -> inserts.add(2)));

        assertThat(pair.replicated(VALUES)).isEqualTo("2");
    }

    @ParameterizedTest
    @FieldSource("LIBRARIES")
    void limitInsideATransactionLeavesTheLibraryUsable(SqlLibrary library) throws Exception {
        TestAttempt limited = pair.attempt;
        assertThatThrownBy(() -> pair.evaluate(db -> library.inTransaction(inserts -> {
                    inserts.add(1);
                    limited.checksLeft = 0;
                    inserts.add(2);
                })))
                .isInstanceOf(RuntimeException.class);
        pair.evaluate(db -> library.inTransaction(inserts -> inserts.add(3)));

        assertThat(pair.replicated(VALUES)).isEqualTo("3");
    }

    @ParameterizedTest
    @FieldSource("LIBRARIES")
    void callOutsideAHandlerFailsWithTheReason(SqlLibrary library) {
        assertThatThrownBy(library::values).hasStackTraceContaining("outside the handlers");
    }

    @Test
    void springRollsBackANestedOrNewTransactionAlone() throws Exception {
        JdbcTemplate jdbc = new JdbcTemplate(SqlLibrary.SOURCE);

        pair.evaluate(db -> inSpring(TransactionDefinition.PROPAGATION_REQUIRED, outer -> {
            jdbc.update(insert(1));
            for (int propagation :
                    List.of(TransactionDefinition.PROPAGATION_NESTED, TransactionDefinition.PROPAGATION_REQUIRES_NEW)) {
                inSpring(propagation, inner -> {
                    jdbc.update(insert(2));
                    inner.setRollbackOnly();
                });
                inSpring(propagation, inner -> jdbc.update(insert("(SELECT max(v) + 10 FROM t)")));
            }
            jdbc.update(insert(3));
        }));

        assertThat(pair.replicated(VALUES)).isEqualTo("1 11 21 3");
    }

    private static void inSpring(int propagation, Consumer<TransactionStatus> work) {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(SqlLibrary.SOURCE));
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(work);
    }

    @Test
    void hibernateWithoutAnIdPoolNeverRepeatsAnIdAfterAFailedCommand() throws Exception {
        pair.migrate("CREATE TABLE Note (id BIGINT PRIMARY KEY);"
                + " CREATE TABLE Note_SEQ (next_val BIGINT); INSERT INTO Note_SEQ VALUES (1)");
        try (SessionFactory first = SqlLibrary.WithHibernate.sessionsFor(Note.class);
                SessionFactory second = SqlLibrary.WithHibernate.sessionsFor(Note.class)) {
            assertThatThrownBy(() -> pair.evaluate(db -> {
                        addNotes(first);
                        throw new IllegalStateException("after the commit");
                    }))
                    .hasMessage("after the commit");
            pair.evaluate(db -> addNotes(second));
            pair.evaluate(db -> addNotes(first));
            pair.evaluate(db -> addNotes(second));
        }

        assertThat(pair.replicated("SELECT count(*) FROM Note")).isEqualTo("6");
    }

    private static void addNotes(SessionFactory sessions) {
        sessions.inTransaction(session -> {
            session.persist(new Note());
            session.flush();
            session.persist(new Note());
        });
    }
}
