package dev.pando.jdbc.internal.tools;

import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Runs the static initializer of a Spring Boot application's main class before any bean can connect. That is where an
 * application declares its functions and collations. A test never calls the main method, so the class would otherwise
 * be initialized only after Flyway or JPA has opened the database.
 */
public final class MainClassInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String MAIN_CLASS = "org.springframework.boot.SpringBootConfiguration";

    /** Spring calls this. */
    public MainClassInitializer() {}

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.addBeanFactoryPostProcessor(MainClassInitializer::initializeMainClasses);
    }

    private static void initializeMainClasses(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanDefinitionNames()) {
            if (beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition definition) {
                initializeIfMain(definition.getMetadata(), beans);
            }
        }
    }

    private static void initializeIfMain(AnnotationMetadata type, ConfigurableListableBeanFactory beans) {
        if (!type.isAnnotated(MAIN_CLASS)) {
            return;
        }
        try {
            Class.forName(type.getClassName(), /* initialize= */ true, beans.getBeanClassLoader());
        } catch (ClassNotFoundException e) {
            // The class has a loader of its own. If it declares anything too late, that declaration fails.
        }
    }
}
