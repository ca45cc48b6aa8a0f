package dev.pando.spring.boot;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;

/**
 * Rejects a duration property without a unit. Spring reads it as milliseconds, so a lease or a retention that was meant
 * in seconds would end a thousand times too early. Stateless.
 */
final class TimeProperties {
    private TimeProperties() {}

    static void requireUnits(Environment environment, String... names) {
        for (String name : names) {
            String value = Binder.get(environment).bind(name, String.class).orElse("");
            if (value.strip().matches("[+-]?0*[1-9]\\d*")) {
                throw new InvalidConfigurationPropertyValueException(
                        name, value, "A time needs a unit, as in 500ms, 5s, 2m or 7d.");
            }
        }
    }
}
