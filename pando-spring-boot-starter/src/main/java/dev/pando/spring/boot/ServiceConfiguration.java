package dev.pando.spring.boot;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.service.Handlers;
import dev.pando.service.ServiceClient;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;

/** Registers each {@link Handlers} bean with the member, and defines a {@link ServiceClient} bean for it. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "dev.pando.service.Handlers")
@Import(ServiceConfiguration.Clients.class)
class ServiceConfiguration {

    @Bean
    RaftOptionsCustomizer pandoServices(List<Handlers<?, ?>> services) {
        return options -> {
            RaftOptions extended = options;
            for (Handlers<?, ?> handlers : services) {
                extended = handlers.register(extended);
            }
            return extended;
        };
    }

    /**
     * Names each client after its handlers' bean, because the service's name is unknown until that bean is created. The
     * definitions use a factory method, because AOT processing cannot generate code for an instance supplier.
     */
    static final class Clients implements ImportBeanDefinitionRegistrar {
        private final ListableBeanFactory beans;

        Clients(BeanFactory beans) {
            this.beans = (ListableBeanFactory) beans;
        }

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            String[] services = beans.getBeanNamesForType(
                    Handlers.class, /* includeNonSingletons= */ true, /* allowEagerInit= */ false);
            for (String handlers : services) {
                String name = handlers + "Client";
                if (!beans.containsBean(name)) {
                    registry.registerBeanDefinition(
                            name,
                            BeanDefinitionBuilder.rootBeanDefinition(Clients.class, "client")
                                    .addConstructorArgReference(handlers)
                                    .setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR)
                                    .getBeanDefinition());
                }
            }
        }

        static ServiceClient client(Handlers<?, ?> handlers, Member member) {
            return handlers.service().of(member);
        }
    }
}
