/** Runs queries beside the commands, on read-only connections. */
@NullMarked
package dev.pando.sqlite.internal.query;

import org.jspecify.annotations.NullMarked;
