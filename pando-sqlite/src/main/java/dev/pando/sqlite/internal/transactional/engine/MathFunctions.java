package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * Replaces the mathematical functions that SQLite takes from the C library, whose last digit depends on the CPU, with
 * those of {@link StrictMath}. SQLite's own function still decides what is undefined or infinite.
 *
 * <p>A function that an index or a virtual column calls is not replaced. The index may already hold SQLite's results,
 * and queries compute both with SQLite's function. Runs on the state machine thread.
 */
final class MathFunctions {
    private static final double LN_2 = StrictMath.log(2);

    /** Above this, {@code x * x + 1} rounds to {@code x * x}. */
    private static final double LARGE = 0x1p28;

    private static final Map<String, DoubleUnaryOperator> UNARY = Map.ofEntries(
            Map.entry("exp", StrictMath::exp),
            Map.entry("ln", StrictMath::log),
            Map.entry("log", StrictMath::log10),
            Map.entry("log10", StrictMath::log10),
            Map.entry("log2", MathFunctions::log2),
            Map.entry("sin", StrictMath::sin),
            Map.entry("cos", StrictMath::cos),
            Map.entry("tan", StrictMath::tan),
            Map.entry("cot", x -> 1 / StrictMath.tan(x)),
            Map.entry("asin", StrictMath::asin),
            Map.entry("acos", StrictMath::acos),
            Map.entry("atan", StrictMath::atan),
            Map.entry("sinh", StrictMath::sinh),
            Map.entry("cosh", StrictMath::cosh),
            Map.entry("tanh", StrictMath::tanh),
            Map.entry("coth", x -> 1 / StrictMath.tanh(x)),
            Map.entry("asinh", MathFunctions::asinh),
            Map.entry("acosh", MathFunctions::acosh),
            Map.entry("atanh", x -> (StrictMath.log1p(x) - StrictMath.log1p(-x)) / 2));

    private static final Map<String, DoubleBinaryOperator> BINARY = Map.of(
            "pow", StrictMath::pow,
            "power", StrictMath::pow,
            "atan2", StrictMath::atan2,
            "atn2", StrictMath::atan2,
            "log", (base, x) -> base > 1 ? StrictMath.log(x) / StrictMath.log(base) : Double.NaN);

    /** The functions that sqlite-jdbc adds to SQLite's, and does not allow in an index. */
    private static final Set<String> ADDED_BY_DRIVER = Set.of("cot", "coth", "atn2");

    private static final String COMPUTED = "SELECT sql FROM main.sqlite_schema o WHERE sql NOT NULL AND (type = 'index'"
            + " OR type = 'table' AND rootpage > 0"
            + " AND EXISTS (SELECT 1 FROM pragma_table_xinfo(o.name, 'main') WHERE hidden = 2))";

    private final Link link;
    private final Link original;

    /** The names that the running statement may add to an index or a virtual column, in upper case. */
    private Set<String> namesInDdl = Set.of();

    /** The names that are called in the {@link #schema}'s indexes and virtual columns; null until they are needed. */
    private @Nullable Set<String> namesInSchema;

    private @Nullable SchemaFacts schema;

    /** @param original another connection, which still has SQLite's own functions */
    MathFunctions(Link link, Link original) {
        this.link = link;
        this.original = original;
    }

    void define() {
        UNARY.forEach((name, formula) -> define(name, 1, (x, unused) -> formula.applyAsDouble(x)));
        BINARY.forEach((name, formula) -> define(name, 2, formula));
    }

    private void define(String name, int arity, DoubleBinaryOperator formula) {
        int flags = ADDED_BY_DRIVER.contains(name) ? 0 : SqlFunction.FLAG_DETERMINISTIC;
        new Replacement(name, formula).defineOn(link, name, arity, flags);
    }

    /** Prepares for the next statement. {@code write} is null if that statement is a read. */
    @SuppressWarnings("ReferenceEquality") // two schemas can have equal facts
    void use(SchemaFacts current, @Nullable ParsedSql write) {
        if (schema != current) {
            schema = current;
            namesInSchema = null;
        }
        namesInDdl = write == null || write.isDml() || write.copiesIntoNewTable() ? Set.of() : write.names();
    }

    private boolean isComputedBySchema(String name) {
        if (namesInDdl.contains(name)) {
            return true;
        }
        if (namesInSchema == null) {
            namesInSchema = link.query(COMPUTED, row -> SqlText.groups(row.getString(1))).stream()
                    .flatMap(List::stream)
                    .map(SqlText.Group::name)
                    .collect(Collectors.toSet());
        }
        return namesInSchema.contains(name);
    }

    private final class Replacement extends SqlFunction {
        private final String name;
        private final DoubleBinaryOperator formula;

        Replacement(String name, DoubleBinaryOperator formula) {
            this.name = name.toUpperCase(Locale.ROOT);
            this.formula = formula;
        }

        @Override
        protected void xFunc() throws SQLException {
            int last = args() - 1;
            if (!isComputedBySchema(name) && hasNumbers(last)) {
                double value = formula.applyAsDouble(value_double(0), last == 0 ? 0 : value_double(last));
                if (Double.isFinite(value)) {
                    result(value);
                    return;
                }
            }
            returnValue(callOriginal());
        }

        /** SQLite returns null for text that is not a number. */
        private boolean hasNumbers(int last) throws SQLException {
            return (isNumber(0) && (last == 0 || isNumber(last))) || callOriginal() != null;
        }

        private boolean isNumber(int position) throws SQLException {
            int type = value_type(position);
            return type == Codes.SQLITE_FLOAT || type == Codes.SQLITE_INTEGER;
        }

        private @Nullable Object callOriginal() throws SQLException {
            return call(original, name, exactArguments().toArray());
        }
    }

    /** Exact for powers of two. The mantissa is taken around 1, so that adding the exponent cancels no digits. */
    private static double log2(double x) {
        int exponent = Math.getExponent(x * Math.sqrt(2));
        return exponent + StrictMath.log(Math.scalb(x, -exponent)) / LN_2;
    }

    private static double asinh(double x) {
        double size = Math.abs(x);
        if (size > LARGE) {
            return Math.copySign(StrictMath.log(size) + LN_2, x);
        }
        double square = size * size;
        return Math.copySign(StrictMath.log1p(size + square / (1 + Math.sqrt(1 + square))), x);
    }

    private static double acosh(double x) {
        if (x > LARGE) {
            return StrictMath.log(x) + LN_2;
        }
        double excess = x - 1;
        return excess < 0 ? Double.NaN : StrictMath.log1p(excess + Math.sqrt(2 * excess + excess * excess));
    }
}
