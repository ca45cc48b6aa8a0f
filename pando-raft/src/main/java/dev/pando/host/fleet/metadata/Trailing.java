package dev.pando.host.fleet.metadata;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an optional component that was added to a released record. It takes no bytes if it is empty, and an older
 * version ignores it otherwise. That works only at the end of a message, so nothing may follow the record.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Trailing {}
