package dev.pando.spring.boot;

import dev.pando.jdbc.internal.member.UrlPrefixes;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Makes a data source with Pando's URL depend on the starter's member, which then starts before it and stops after it. */
final class DataSourceOrder implements BeanFactoryPostProcessor {
    /** Only this bean is known to have the URL. Another may be the {@code Sqlite.dataSource()} that handlers need. */
    private static final String DATA_SOURCE = "dataSource";

    private static final String MEMBER = "pandoMember";

    private final Environment environment;

    DataSourceOrder(Environment environment) {
        this.environment = environment;
    }

    /** Returns the application's JDBC URL if it is one for Pando's driver, and otherwise null. */
    static @Nullable String driverUrl(Environment environment) {
        if (!ClassUtils.isPresent("dev.pando.jdbc.PandoDriver", DataSourceOrder.class.getClassLoader())) {
            return null;
        }
        String url = environment.getProperty("spring.datasource.url", "");
        return UrlPrefixes.accepts(url) ? url : null;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (beans.containsBeanDefinition(DATA_SOURCE)
                && beans.containsBeanDefinition(MEMBER)
                && driverUrl(environment) != null) {
            BeanDefinition dataSource = beans.getBeanDefinition(DATA_SOURCE);
            dataSource.setDependsOn(StringUtils.addStringToArray(dataSource.getDependsOn(), MEMBER));
        }
    }
}
