package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.TestStore;
import dev.pando.testsupport.Sweep;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the functions that Pando computes in Java with SQLite's own. */
@Tag("extended")
final class ReplacedFunctionsTest extends RecordedFixture {
    private static final List<String> TIME_FUNCTIONS = List.of(
            "date(",
            "time(",
            "datetime(",
            "julianday(",
            "unixepoch(",
            "strftime('%Y/%m/%d %H.%M.%S %s %w', ",
            "strftime('%j é%', ",
            "strftime('', ");
    private static final List<String> MODIFIERS = List.of(
            "+N days",
            "-N day",
            "N hours",
            "-N minutes",
            "+N second",
            "+N months",
            "start of day",
            "start of month",
            "start of year",
            "unixepoch",
            "subsec",
            "+N.5 days",
            "+N  days",
            "+ days",
            "N",
            "");

    private String inHandler(String sql) throws Exception {
        return pair.leader.inspect(pair.attempt, db -> TestStore.rows(db, sql));
    }

    private String inQuery(String sql) throws Exception {
        return RecordedPair.read(pair.leader, db -> TestStore.rows(db, sql));
    }

    @Test
    void timeFunctionsEqualThoseOfSqlite() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < Sweep.count(20_000); i++) {
            StringBuilder call = new StringBuilder(TIME_FUNCTIONS.get(random.nextInt(TIME_FUNCTIONS.size())));
            call.append(timeValue(random));
            for (int left = random.nextInt(3); left > 0; left--) {
                String amount = "" + random.nextInt((int) Math.pow(10, random.nextInt(1, 8)));
                call.append(
                        ", '" + MODIFIERS.get(random.nextInt(MODIFIERS.size())).replace("N", amount) + "'");
            }
            String sql = "SELECT quote(" + call + "))";
            assertThat(inHandler(sql)).as(sql).isEqualTo(inQuery(sql));
        }
    }

    private static String timeValue(SplittableRandom random) {
        if (random.nextInt(20) == 0) {
            List<String> others = List.of("2460000", "2460000.7", "NULL", "''", "x'323030312d30322d3033'", "'12:30'");
            return others.get(random.nextInt(others.size()));
        }
        if (random.nextInt(5) == 0) {
            return random.nextLong(-1_000_000_000, 260_000_000_000L) + ", 'unixepoch'";
        }
        int year = random.nextBoolean() ? random.nextInt(10_000) : random.nextInt(1960, 2110);
        String date = "%04d-%02d-%02d".formatted(year, random.nextInt(14), random.nextInt(33));
        String time = "%02d:%02d:%02d".formatted(random.nextInt(26), random.nextInt(62), random.nextInt(62));
        String fraction = ".%03d".formatted(random.nextBoolean() ? 999 : random.nextInt(1_000));
        List<String> forms = List.of(
                "",
                "Z",
                " " + time,
                "T" + time + "Z",
                " " + time + fraction,
                "T" + time + fraction + "Z",
                "x" + time,
                " " + time + "+02:00",
                " " + time + fraction + "9");
        return "'" + date + forms.get(random.nextInt(forms.size())) + "'";
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exp(X)",
                "ln(X)",
                "log(X)",
                "log10(X)",
                "log2(X)",
                "sin(X)",
                "cos(X)",
                "tan(X)",
                "cot(X)",
                "asin(X)",
                "acos(X)",
                "atan(X)",
                "sinh(X)",
                "cosh(X)",
                "tanh(X)",
                "coth(X)",
                "asinh(X)",
                "acosh(X)",
                "atanh(X)",
                "pow(X, 1.5)",
                "power(2, X)",
                "atan2(X, 2)",
                "atn2(2, X)",
                "log(X, 8)",
                "log(2, X)"
            })
    void mathematicalFunctionsDifferFromSqlitesOnlyInTheLastDigits(String call) throws Exception {
        for (String x :
                "0 1 -1 0.3 0.9999999 1.0000001 -0.7 8 1e-20 1e-320 1000 1e20 -1e300 1.7e308 9e999 '0.5' 'a' x'31' NULL"
                        .split(" ", -1)) {
            String sql = "SELECT " + call.replace("X", x);
            EffectStore.Lookup<Connection, Object> lookup = db -> Objects.requireNonNullElse(
                    db.createStatement().executeQuery(sql).getObject(1), "null");
            Object expected = RecordedPair.read(pair.leader, lookup);
            Object actual = pair.leader.inspect(pair.attempt, lookup);
            if (expected instanceof Double real && Double.isFinite(real)) {
                assertThat((Double) actual).as(sql).isCloseTo(real, Assertions.within(4 * Math.ulp(real)));
            } else {
                assertThat(actual).as(sql).isEqualTo(expected);
            }
        }
    }

    @Test
    void aWriteStoresTheResultOfStrictMath() throws Exception {
        pair.evaluate(insert("exp(1)"), insert("log2(1 << 29)"));
        pair.replicate();

        double stored = RecordedPair.read(
                pair.leader, db -> db.createStatement().executeQuery(VALUES).getDouble(1));
        assertThat(stored).isEqualTo(StrictMath.exp(1));
        assertThat(inQuery("SELECT v = 29 FROM t WHERE id = 2")).isEqualTo("1");
    }

    @Test
    void anIndexKeepsSqlitesOwnFunction() throws Exception {
        pair.evaluate(numbers(200) + "INSERT INTO t (v) SELECT i / 7.0 FROM n", "CREATE INDEX by_exp ON t (exp(v))");
        pair.evaluate("UPDATE t SET v = v + 100 WHERE id % 2");

        assertThat(pair.replicated("PRAGMA integrity_check")).isEqualTo("ok");
    }
}
