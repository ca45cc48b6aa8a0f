package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Codec;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.keys.KeyLimits;
import dev.pando.service.keys.RequestKey;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs services in the simulator, under faults and with frequent snapshots. */
@Tag("slow")
final class ServiceSimulationTest {
    private static Command<?> command(RandomGenerator random) {
        String account = List.of("a", "b", "timed").get(random.nextInt(3));
        Command<?> command = switch (random.nextInt(5)) {
            case 0 -> new Bank.ClearAfter(Duration.ofMillis(random.nextInt(100)));
            case 1, 2 -> new Bank.Withdraw(account, random.nextInt(9));
            default -> new Bank.Deposit(account, 1 + random.nextInt(5));
        };
        RequestKey key =
                new RequestKey(RequestKey.idOf("k" + random.nextInt(40)), random.nextInt(2), new KeyLimits(1, 20));
        return random.nextBoolean() ? command : new CommandCodec.Keyed(key, command);
    }

    @ParameterizedTest
    @EnumSource
    void keysErrorsAndDeadlinesAreDeterministicAndSurviveSnapshots(Bank.Place place) {
        List<SimulationResult> results = MachineSimulation.of(
                        place.handlers().machine(), ServiceSimulationTest::command)
                .queries(Bank.SERVICE.queryType(), random -> new Bank.Cover("timed", random.nextInt(9)))
                .upgradeTo(place.handlers(Bank.SERVICE.version(1)).machine())
                .seeds(1)
                .run();

        assertThat(results.get(0).operations()).isGreaterThan(100);
    }

    record Next() implements Command<Long> {}

    static final class Counter {
        long count;

        long next() {
            count++;
            return count;
        }
    }

    @Test
    void incompleteSnapshotIsFound() {
        Codec<Counter> withoutCount = new Codec<>() {
            @Override
            public byte[] encode(Counter counter) {
                return new byte[0];
            }

            @Override
            public Counter decode(byte[] bytes) {
                return new Counter();
            }
        };
        Handlers<Counter, Counter> handlers = Service.named("counter")
                .command("next", Next.class)
                .onHeap(Counter::new, withoutCount)
                .onCommand(Next.class, (counter, next) -> counter.next());

        assertThatThrownBy(MachineSimulation.of(handlers.machine(), random -> new Next())
                        .seeds(1)::run)
                .isInstanceOf(Violation.class)
                .hasMessageContainingAll("IncompleteSnapshot", "count=0");
    }

    record Push(int number) implements Command<List<Integer>> {}

    record Image() implements Query<Optional<byte[]>> {}

    static final class Window {
        final List<Integer> numbers = new ArrayList<>();
        Window link;

        List<Integer> push(Push push) {
            numbers.add(push.number());
            if (numbers.size() > 3) {
                numbers.remove(0);
            }
            return numbers;
        }
    }

    @Test
    void returningAPartOfTheStateRaisesNoAlarm() {
        Service service = Service.named("window").command("push", Push.class).query("image", Image.class);
        Handlers<Window, Window> handlers = service.onHeap(Window::new)
                .onCommand(Push.class, Window::push)
                .onQuery(Image.class, (window, image) -> Optional.of(new byte[window.numbers.size()]));

        MachineSimulation.of(handlers.machine(), random -> new Push(random.nextInt(9)))
                .queries(service.queryType(), random -> new Image())
                .seeds(1)
                .run();
    }

    @Test
    void cycleInTheStateIsFound() {
        Handlers<Window, Window> handlers = Service.named("window")
                .command("next", Next.class)
                .onHeap(Window::new)
                .onCommand(Next.class, (window, next) -> {
                    window.link = window;
                    return 0L;
                });

        assertThatThrownBy(MachineSimulation.of(handlers.machine(), random -> new Next())
                        .seeds(1)::run)
                .hasStackTraceContaining("Window.link refers back");
    }
}
