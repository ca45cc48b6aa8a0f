/** Measures what a service adds to a plain state machine. */
@NullMarked
package dev.pando.bench.service;

import org.jspecify.annotations.NullMarked;
