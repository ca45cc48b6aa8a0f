package dev.pando.spring.boot;

import dev.pando.service.Command;
import dev.pando.service.Handlers;
import dev.pando.service.Service;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Two services that add numbers. The bean "low" starts at 0, and "high" at 100. */
@Configuration(proxyBeanMethods = false)
class Sums {
    record Add(long amount) implements Command<Long> {}

    record State(AtomicLong sum) {}

    static Handlers<State, State> startingAt(long start) {
        return Service.named("from-" + start)
                .command("add", Add.class)
                .onHeap(() -> new State(new AtomicLong(start)))
                .onCommand(Add.class, (state, add) -> state.sum().addAndGet(add.amount()));
    }

    @Bean
    Handlers<State, State> low() {
        return startingAt(0);
    }

    @Bean
    Handlers<?, ?> high() {
        return startingAt(100);
    }
}
