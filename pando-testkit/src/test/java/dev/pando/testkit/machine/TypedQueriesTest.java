package dev.pando.testkit.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.Violation;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation runs the queries of a {@link Queryable} state machine. */
@Tag("extended")
final class TypedQueriesTest {
    private static final QueryType<Long, Long> BY_NUMBER = new QueryType<>(Codec.longs(), Codec.longs());

    /** Returns the balance of the account with a number. */
    private static class Numbered extends Ledger implements Queryable<Long, Long> {
        @Override
        public QueryType<Long, Long> queryType() {
            return BY_NUMBER;
        }

        @Override
        public Long read(Long account) {
            return balances.getOrDefault("a" + account, 0L);
        }
    }

    private static MachineSimulation<String, String> simulation(Supplier<? extends Ledger> factory) {
        return Ledger.simulation(factory).queries(BY_NUMBER, random -> 7L);
    }

    @Test
    void aCorrectStateMachinePasses() {
        assertThat(simulation(Numbered::new).run()).hasSize(1);
    }

    @Test
    void aMissingFieldThatOnlyTypedQueriesReadIsFound() {
        Supplier<Ledger> counting = () -> new Numbered() {
            private long count;

            @Override
            public String apply(CommandContext context, String command) {
                count++;
                return super.apply(context, command);
            }

            @Override
            public Long read(Long account) {
                return count;
            }
        };
        assertThatThrownBy(simulation(counting)::run)
                .isInstanceOf(Violation.class)
                .hasMessageStartingWith("IncompleteSnapshot: ")
                .hasMessageContaining("The result of query 7 is 1 on an instance that was never restored, but 0 on one"
                        + " restored from snapshots.");
    }

    @Test
    void aTypedQueryThatMutatesIsFound() {
        Supplier<Ledger> charging = () -> new Numbered() {
            @Override
            public Long read(Long account) {
                return balances.merge("fees", 1L, Long::sum);
            }
        };
        assertThatThrownBy(simulation(charging)::run)
                .hasMessageStartingWith("MutatingQuery: ")
                .hasMessageContaining("Query 7, after index ");
    }

    @Test
    void anotherQueryTypeDoesNotPassUnnoticed() {
        QueryType<String, Long> byName = new QueryType<>(Codec.strings(), Codec.longs());
        assertThatThrownBy(Ledger.simulation(Numbered::new).queries(byName, Ledger::account)::run)
                .hasMessageStartingWith("CodecFailed: ")
                .hasMessageContaining("The query codec of queryType(), asked to decode ");
    }

    @Test
    void theStateMachineMustBeQueryable() {
        assertThatIllegalArgumentException()
                .isThrownBy(simulation(Ledger::new)::run)
                .withMessage(Ledger.class.getName() + " does not implement Queryable, so it cannot run queries of a"
                        + " QueryType. Implement it, or call queries() with only a generator.");
    }
}
