package dev.pando.host.fleet.metadata;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an {@code Optional} component that was added to the end of a record after the record's format was released.
 *
 * <p>{@link RecordCodec} writes nothing for an empty value, and reads an empty value if no bytes remain. An older
 * version ignores the extra bytes of a present value. Both rules work only if the record is the last thing in its
 * message.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Trailing {}
