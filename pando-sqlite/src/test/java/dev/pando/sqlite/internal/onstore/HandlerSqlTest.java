package dev.pando.sqlite.internal.onstore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HandlerSqlTest {
    @Test
    void statementsWithTheSameHashAreKeptApart() {
        String first = "DELETE FROM Aa";
        String second = "DELETE FROM BB";
        assertThat(first).hasSameHashCodeAs(second);

        assertThat(HandlerSql.of(first).text()).isEqualTo(first);
        assertThat(HandlerSql.of(second).text()).isEqualTo(second);
    }

    @Test
    void computedSqlIsNotReplacedByAnEqualConstant() {
        String constant = "DELETE FROM t";
        String computed = String.join(" ", "DELETE FROM", "t");

        assertThat(HandlerSql.of(constant).text()).isSameAs(constant);
        assertThat(HandlerSql.of(computed).text()).isSameAs(computed);
    }

    @Test
    void onlyShortStatementsAreKept() {
        String shortSql = "SELECT 1";
        String longSql = "SELECT 1" + " + 1".repeat(1_000);

        assertThat(HandlerSql.of(shortSql)).isSameAs(HandlerSql.of(shortSql));
        assertThat(HandlerSql.of(longSql)).isNotSameAs(HandlerSql.of(longSql));
    }
}
