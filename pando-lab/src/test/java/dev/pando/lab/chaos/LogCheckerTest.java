package dev.pando.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pando.Appended;
import dev.pando.cli.output.Json;
import dev.pando.lab.chaos.Call.Outcome;
import dev.pando.testkit.oracle.CommittedWrite;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
final class LogCheckerTest {
    /** Appends 1 and 2 were acknowledged, and 3 failed. Append 4 started last, and its outcome is unknown. */
    private static final List<AppendCall> CALLS = List.of(
            new AppendCall(0, 1, new Appended(2, 1), 10, 20, Outcome.OK),
            new AppendCall(1, 2, new Appended(3, 1), 30, 40, Outcome.OK),
            new AppendCall(2, 3, null, 30, 40, Outcome.FAIL),
            new AppendCall(3, 4, null, 50, 60, Outcome.UNKNOWN));

    @Test
    void appendWithAnUnknownOutcomeMayBePresentOrAbsent() {
        assertThat(violationsOf(observed("a", "0 1 2"), observed("b", "0 1 2 0 4")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0 1,     acknowledged writes",
        "0 2 1,   acknowledged writes",
        "0 1 2 2, exactly once",
        "0 1 2 3, exactly once",
        "0 1 2 9, nothing invented",
        "4 1 2,   real-time order"
    })
    void logThatContradictsTheResponsesIsAViolation(String values, String check) {
        assertThat(violationsOf(observed("a", values))).singleElement(STRING).startsWith("a: " + check + ": ");
    }

    @Test
    void individuallyValidLogsThatDifferAreAViolation() {
        assertThat(violationsOf(observed("a", "0 1 2 4"), observed("b", "0 1 2 0 4")))
                .containsExactly("a: has 4 at index 4 of term 1, where b has 0 at index 4 of term 1");
    }

    @Test
    void listenerThatSkipsAnEntryOrStopsIsAViolation() {
        List<CommittedWrite> all = observed("all", "0 1 2").entries();

        assertThat(violationsOf(
                        new ObservedLog("a", all.subList(1, 3), null), new ObservedLog("b", all, "it was closed")))
                .containsExactly("a: entry 2 came after 0", "b: reading stopped after entry 3: it was closed");
    }

    @Test
    void historyIncludesTheIndexAndTermOnlyIfKnown() {
        assertThat(Json.line(CALLS.get(0).json())).isEqualTo("""
                {"client":0,"op":"append","value":1,"index":2,"term":1,"start":10,"end":20,"result":"ok"}""");
        assertThat(Json.line(CALLS.get(3).json())).isEqualTo("""
                {"client":3,"op":"append","value":4,"start":50,"end":60,"result":"unknown"}""");
    }

    private static List<String> violationsOf(ObservedLog... logs) {
        return LogChecker.violations(CALLS, List.of(logs));
    }

    private static ObservedLog observed(String reader, String values) {
        List<String> each = List.of(values.split(" "));
        List<CommittedWrite> entries = IntStream.range(0, each.size())
                .mapToObj(i -> new CommittedWrite(i + 1, 1, Long.parseLong(each.get(i))))
                .toList();
        return new ObservedLog(reader, entries, null);
    }
}
