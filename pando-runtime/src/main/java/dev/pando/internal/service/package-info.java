/** The hooks through which {@code pando-service} takes part in appending and applying its commands. Internal. */
@NullMarked
package dev.pando.internal.service;

import org.jspecify.annotations.NullMarked;
