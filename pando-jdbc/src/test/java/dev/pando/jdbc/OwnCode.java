package dev.pando.jdbc;

import java.sql.SQLException;
import java.util.Locale;
import java.util.UUID;
import org.sqlite.Collation;
import org.sqlite.Function;

/** Functions and a collation, as an application writes them for sqlite-jdbc. */
final class OwnCode {
    private OwnCode() {}

    static void declare() {
        PandoDriver.deterministicFunction("regexp", Regexp::new);
        PandoDriver.deterministicFunction("fold", Fold::new);
        PandoDriver.function("uuid", Uuid::new);
        PandoDriver.function("own_sum", Sum::new);
        PandoDriver.collation("reverse", Reverse::new);
    }

    static final class Regexp extends Function {
        @Override
        protected void xFunc() throws SQLException {
            result(value_text(1).matches(value_text(0)) ? 1 : 0);
        }
    }

    static final class Fold extends Function {
        @Override
        protected void xFunc() throws SQLException {
            String text = value_text(0);
            if (text.equals("bad")) {
                throw new SQLException("Cannot fold that.");
            }
            result(text.toLowerCase(Locale.ROOT));
        }
    }

    static final class Uuid extends Function {
        @Override
        protected void xFunc() throws SQLException {
            result(UUID.randomUUID().toString());
        }
    }

    static final class Sum extends Function.Window {
        private long sum;

        @Override
        protected void xStep() throws SQLException {
            sum += value_long(0);
        }

        @Override
        protected void xInverse() throws SQLException {
            sum -= value_long(0);
        }

        @Override
        protected void xValue() throws SQLException {
            result(sum);
        }

        @Override
        protected void xFinal() throws SQLException {
            result(sum);
        }
    }

    static final class Reverse extends Collation {
        @Override
        protected int xCompare(String one, String other) {
            if (one.equals("unordered") || other.equals("unordered")) {
                throw new IllegalArgumentException("Cannot compare that.");
            }
            return other.compareTo(one);
        }
    }
}
