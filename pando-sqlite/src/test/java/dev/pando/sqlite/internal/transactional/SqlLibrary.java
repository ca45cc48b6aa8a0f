package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.Sqlite;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.jdbi.v3.core.Jdbi;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Ordinary data access code for the table {@code t}, in each SQL library. Each is set up outside any handler. */
interface SqlLibrary {
    DataSource SOURCE = Sqlite.dataSource();

    /** Inserts a row in the library's open transaction, and returns the generated id. */
    interface Inserts {
        long add(int value);
    }

    /** Runs work in the library's own transaction, which it rolls back if the work throws. */
    void inTransaction(Consumer<Inserts> work);

    List<Integer> values();

    final class WithJdbi implements SqlLibrary {
        private final Jdbi jdbi = Jdbi.create(SOURCE);

        @Override
        public void inTransaction(Consumer<Inserts> work) {
            jdbi.useTransaction(handle -> work.accept(value -> handle.createUpdate("INSERT INTO t (v) VALUES (:v)")
                    .bind("v", value)
                    .executeAndReturnGeneratedKeys()
                    .mapTo(long.class)
                    .one()));
        }

        @Override
        public List<Integer> values() {
            return jdbi.withHandle(handle ->
                    handle.select(RecordedFixture.VALUES).mapTo(Integer.class).list());
        }
    }

    final class WithJooq implements SqlLibrary {
        private static final Field<Long> ID = DSL.field("id", Long.class);
        private static final Field<Integer> VALUE = DSL.field("v", Integer.class);

        private final DSLContext jooq = DSL.using(SOURCE, SQLDialect.SQLITE);

        @Override
        public void inTransaction(Consumer<Inserts> work) {
            jooq.transaction(inner -> work.accept(value -> inner.dsl()
                    .insertInto(DSL.table("t"), VALUE)
                    .values(value)
                    .returningResult(ID)
                    .fetchSingle(ID)));
        }

        @Override
        public List<Integer> values() {
            return jooq.select(VALUE).from("t").orderBy(ID).fetch(VALUE);
        }
    }

    /** Spring subclasses this class, to add the transactions. */
    @EnableTransactionManagement(proxyTargetClass = true)
    class WithSpring implements SqlLibrary {
        private final JdbcTemplate jdbc = new JdbcTemplate(SOURCE);
        private final SimpleJdbcInsert insert =
                new SimpleJdbcInsert(jdbc).withTableName("t").usingGeneratedKeyColumns("id");

        static SqlLibrary create() {
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            context.registerBean(DataSourceTransactionManager.class, SOURCE);
            context.register(WithSpring.class);
            context.refresh();
            return context.getBean(WithSpring.class);
        }

        @Override
        @Transactional
        public void inTransaction(Consumer<Inserts> work) {
            work.accept(value -> insert.executeAndReturnKey(Map.of("v", value)).longValue());
        }

        @Override
        @Transactional(readOnly = true)
        public List<Integer> values() {
            return jdbc.queryForList(RecordedFixture.VALUES, Integer.class);
        }
    }

    final class WithMyBatis implements SqlLibrary {
        private final SqlSessionFactory sessions;

        interface Mapper {
            @Insert("INSERT INTO t (v) VALUES (#{v})")
            @Options(useGeneratedKeys = true, keyProperty = "id")
            void add(Map<String, Number> row);

            @Select(RecordedFixture.VALUES)
            List<Integer> values();
        }

        WithMyBatis() {
            var configuration = new org.apache.ibatis.session.Configuration(
                    new Environment("pando", new JdbcTransactionFactory(), SOURCE));
            configuration.setCacheEnabled(false);
            configuration.addMapper(Mapper.class);
            sessions = new SqlSessionFactoryBuilder().build(configuration);
        }

        @Override
        public void inTransaction(Consumer<Inserts> work) {
            try (SqlSession session = sessions.openSession()) {
                work.accept(value -> {
                    Map<String, Number> row = new HashMap<>(Map.of("v", value));
                    session.getMapper(Mapper.class).add(row);
                    return row.get("id").longValue();
                });
                session.commit();
            }
        }

        @Override
        public List<Integer> values() {
            try (SqlSession session = sessions.openSession()) {
                return session.getMapper(Mapper.class).values();
            }
        }
    }

    final class WithHibernate implements SqlLibrary {
        private final SessionFactory sessions = sessionsFor(Row.class);

        @Entity(name = "Row")
        @Table(name = "t")
        static class Row {
            @Id
            @GeneratedValue(strategy = GenerationType.IDENTITY)
            Long id;

            int v;
        }

        /** Uses the settings that the guide gives. */
        static SessionFactory sessionsFor(Class<?> entity) {
            Configuration configuration = new Configuration()
                    .addAnnotatedClass(entity)
                    .setProperty("hibernate.cache.use_second_level_cache", "false")
                    .setProperty("hibernate.id.optimizer.pooled.preferred", "none")
                    .setProperty("hibernate.hbm2ddl.auto", "none");
            configuration.getProperties().put("jakarta.persistence.nonJtaDataSource", SOURCE);
            return configuration.buildSessionFactory();
        }

        @Override
        public void inTransaction(Consumer<Inserts> work) {
            sessions.inTransaction(session -> work.accept(value -> {
                Row row = new Row();
                row.v = value;
                session.persist(row);
                return row.id;
            }));
        }

        @Override
        public List<Integer> values() {
            return sessions.fromTransaction(
                    session -> session.createSelectionQuery("select v from Row order by id", Integer.class)
                            .list());
        }
    }
}
