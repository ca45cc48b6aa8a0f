package dev.pando.jdbc.internal.tools;

import dev.pando.jdbc.PandoDriver;
import dev.pando.jdbc.internal.member.UrlPrefixes;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Supplies the default of {@code spring.datasource.driver-class-name} for Pando's URLs. Spring Boot derives the class
 * from a fixed list of URLs, and does not ask {@link java.sql.DriverManager}.
 */
public final class DriverClassInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String URL = "spring.datasource.url";
    private static final String DRIVER = "spring.datasource.driver-class-name";

    /** Spring calls this. */
    public DriverClassInitializer() {}

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        environment.getPropertySources().addLast(new Default(environment));
    }

    /** Looks at the URL only when it is asked, because a test may set the URL after the initializers have run. */
    private static final class Default extends MapPropertySource {
        private final ConfigurableEnvironment environment;

        Default(ConfigurableEnvironment environment) {
            super("pandoDriver", Map.of(DRIVER, PandoDriver.class.getName()));
            this.environment = environment;
        }

        @Override
        public @Nullable Object getProperty(String name) {
            boolean applies = name.equals(DRIVER) && UrlPrefixes.accepts(environment.getProperty(URL, ""));
            return applies ? super.getProperty(name) : null;
        }
    }
}
