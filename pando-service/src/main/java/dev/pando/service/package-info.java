/** Replicated services whose commands and queries are records. Start with {@link dev.pando.service.Service}. */
@NullMarked
package dev.pando.service;

import org.jspecify.annotations.NullMarked;
