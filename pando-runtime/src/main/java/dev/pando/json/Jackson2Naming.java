package dev.pando.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;

/**
 * Makes Jackson 3 derive property names from accessors as Jackson 2 does. Any character may follow the prefix, and all
 * leading capitals become lower case: {@code getURL} is the property {@code url}, not {@code URL}.
 */
final class Jackson2Naming extends AccessorNamingStrategy.Provider {
    private static final long serialVersionUID = 1L;

    private final DefaultAccessorNamingStrategy.Provider standard =
            new DefaultAccessorNamingStrategy.Provider().withFirstCharAcceptance(true, true);

    @Override
    public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
        return new LowerCasing(standard.forPOJO(config, type));
    }

    @Override
    public AccessorNamingStrategy forBuilder(MapperConfig<?> config, AnnotatedClass builder, BeanDescription built) {
        return new LowerCasing(standard.forBuilder(config, builder, built));
    }

    @Override
    public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
        return new LowerCasing(standard.forRecord(config, type));
    }

    private static final class LowerCasing extends AccessorNamingStrategy {
        private final AccessorNamingStrategy standard;

        LowerCasing(AccessorNamingStrategy standard) {
            this.standard = standard;
        }

        @Override
        public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
            return lowerCased(standard.findNameForIsGetter(method, name));
        }

        @Override
        public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
            String property = standard.findNameForRegularGetter(method, name);
            return name.equals(property) ? property : lowerCased(property); // a record component keeps its name
        }

        @Override
        public @Nullable String findNameForMutator(AnnotatedMethod method, String name) {
            return lowerCased(standard.findNameForMutator(method, name));
        }

        @Override
        public String modifyFieldName(AnnotatedField field, String name) {
            return standard.modifyFieldName(field, name);
        }

        private static @Nullable String lowerCased(@Nullable String property) {
            if (property == null) {
                return null;
            }
            char[] name = property.toCharArray();
            for (int i = 0; i < name.length && name[i] != Character.toLowerCase(name[i]); i++) {
                name[i] = Character.toLowerCase(name[i]);
            }
            return new String(name);
        }
    }
}
