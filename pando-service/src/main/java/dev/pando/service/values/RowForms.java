package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.ResolvableSerializer;
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.BitSet;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encodes exactly those JDK values in a row that Jackson would alter, such as a relative path or a pattern with flags.
 * Each reader still accepts Jackson's form, and an application's own serializer or deserializer stays in place.
 *
 * <p>A {@code BitSet} has such a form only in rows. A command or a result must hold its {@code long[]} instead.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class RowForms extends SimpleModule {
    private static final Pattern FLAGS = Pattern.compile("(?s)flags (\\d+):(.*)");

    /** Each is written as an object with the one property {@value #TEXT}, unless Jackson's form is exact. */
    private static final List<Form<?>> FORMS = List.of(
            new Form<>(
                    BitSet.class,
                    bits -> true,
                    bits -> Base64.getEncoder().encodeToString(bits.toByteArray()),
                    text -> BitSet.valueOf(Base64.getDecoder().decode(text))),
            new Form<>(Path.class, path -> !path.isAbsolute(), Path::toString, Path::of),
            new Form<>(File.class, file -> !file.isAbsolute(), File::getPath, File::new),
            new Form<>(
                    Locale.class,
                    locale -> locale.hasExtensions() || !locale.getScript().isEmpty(),
                    Locale::toLanguageTag,
                    Locale::forLanguageTag),
            new Form<>(Pattern.class, pattern -> pattern.flags() != 0, RowForms::textOf, RowForms::patternOf),
            new Form<>(Date.class, RowForms::hasNanos, date -> date.toInstant().toString(), RowForms::timestampOf));

    private static final Set<Class<?>> INTEGERS =
            Set.of(Byte.class, Short.class, Integer.class, Long.class, BigInteger.class);

    private static final String TEXT = "@exact";

    /** @param isNeeded whether Jackson's form would lose a part of a value */
    private record Form<T>(Class<T> type, Predicate<T> isNeeded, Function<T, String> write, Function<String, T> read) {
        @Nullable String exactText(Object value) {
            return isNeeded.test(type.cast(value)) ? write.apply(type.cast(value)) : null;
        }
    }

    RowForms() {
        super("pando-row-forms");
        ExactTrees.addTo(this);
        setSerializerModifier(new BeanSerializerModifier() {
            @Override
            public JsonSerializer<?> modifySerializer(
                    SerializationConfig config, BeanDescription bean, JsonSerializer<?> usual) {
                Form<?> form = formOf(bean.getBeanClass());
                return form == null || Types.isOfApplication(usual) ? usual : new Writer(form, usual);
            }
        });
        setDeserializerModifier(new BeanDeserializerModifier() {
            @Override
            public JsonDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
                return Types.isOfApplication(usual) ? usual : readerOf(bean.getBeanClass(), usual);
            }
        });
    }

    private static String textOf(Pattern pattern) {
        return "flags " + pattern.flags() + ":" + pattern.pattern();
    }

    private static Pattern patternOf(String text) {
        Matcher parts = FLAGS.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("The pattern lacks its flags.");
        }
        return Pattern.compile(parts.group(2), Integer.parseInt(parts.group(1)));
    }

    /** Names the class only as text, so that a service runs without the module {@code java.sql}. */
    @SuppressWarnings({"JavaUtilDate", "JavaInstantGetSecondsGetNano"}) // only the fraction of a second matters
    static boolean hasNanos(Date date) {
        return date.getClass().getName().equals("java.sql.Timestamp")
                && date.toInstant().getNano() % 1_000_000 != 0;
    }

    private static Date timestampOf(String text) {
        try {
            return (Date) Class.forName("java.sql.Timestamp")
                    .getMethod("from", Instant.class)
                    .invoke(null, Instant.parse(text));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("The time " + text + " needs java.sql.Timestamp.", e);
        }
    }

    private static @Nullable Form<?> formOf(Class<?> type) {
        return FORMS.stream()
                .filter(form -> form.type.isAssignableFrom(type) && Types.isOfJdk(type))
                .findAny()
                .orElse(null);
    }

    private static JsonDeserializer<?> readerOf(Class<?> type, JsonDeserializer<?> usual) {
        Form<?> form = formOf(type);
        if (form != null) {
            return new Reader(form, usual);
        }
        if (INTEGERS.contains(MethodType.methodType(type).wrap().returnType())) {
            return new WholeNumber(usual);
        }
        return EmptyOptionals.readerOf(type, usual);
    }

    private static final class Writer extends JsonSerializer<Object>
            implements ContextualSerializer, ResolvableSerializer {
        private final Form<?> form;
        private final JsonSerializer<Object> usual;

        @SuppressWarnings("unchecked") // Jackson passes only values of the serializer's class
        Writer(Form<?> form, JsonSerializer<?> usual) {
            this.form = form;
            this.usual = (JsonSerializer<Object>) usual;
        }

        @Override
        public void resolve(SerializerProvider provider) throws JsonMappingException {
            if (usual instanceof ResolvableSerializer resolvable) {
                resolvable.resolve(provider);
            }
        }

        /** A property with a format of its own keeps that format. */
        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
                throws JsonMappingException {
            JsonSerializer<?> adapted = provider.handlePrimaryContextualization(usual, property);
            return property != null && property.getAnnotation(JsonFormat.class) != null
                    ? adapted
                    : new Writer(form, adapted);
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            String text = form.exactText(value);
            if (text == null) {
                usual.serialize(value, out, provider);
                return;
            }
            out.writeStartObject();
            out.writeStringField(TEXT, text);
            out.writeEndObject();
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer tags)
                throws IOException {
            usual.serializeWithType(value, out, provider, tags);
        }
    }

    private static final class Reader extends DelegatingDeserializer {
        private final Form<?> form;

        Reader(Form<?> form, JsonDeserializer<?> usual) {
            super(usual);
            this.form = form;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new Reader(form, usual);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.isExpectedStartObjectToken()) {
                return super.deserialize(in, context);
            }
            // Release 0.6 wrote a BitSet as an object without its bits.
            return form.read.apply(context.readTree(in).path(TEXT).asText());
        }
    }

    /** Jackson would drop the fraction of a {@link BigInteger}, and the leading zeros of a text. */
    private static final class WholeNumber extends DelegatingDeserializer {
        WholeNumber(JsonDeserializer<?> usual) {
            super(usual);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new WholeNumber(usual);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (ExactNumbers.hasFraction(in)) {
                return context.reportInputMismatch(this, "The number %s is not whole", in.getText());
            }
            String text = in.hasToken(JsonToken.VALUE_STRING) ? in.getText() : null;
            Object value = super.deserialize(in, context);
            if (text != null && !text.equals(String.valueOf(value))) {
                return context.reportInputMismatch(this, "The text '%s' is not the number %s", text, value);
            }
            return value;
        }
    }
}
