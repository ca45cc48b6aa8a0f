package dev.pando.spring.boot;

import dev.pando.RaftOptions;

/**
 * A bean that customizes the member's options before it starts, for example to register the application's own state
 * machine or to set an option that has no property. Each customizer is called once, in
 * {@link org.springframework.core.annotation.Order} order.
 *
 * @apiNote Application API.
 */
@FunctionalInterface
public interface RaftOptionsCustomizer {
    /** Returns the options to use. Options are immutable, so only the returned value has an effect. */
    RaftOptions customize(RaftOptions options);
}
