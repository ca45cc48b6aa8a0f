/**
 * The store of a service with {@code onStore}. Every member runs each handler, so the store rejects SQL whose result
 * could differ between members. A logged command must keep its outcome, so a change of behaviour needs a new
 * {@code Edition}. Start with {@code SqliteStore}.
 */
@NullMarked
package dev.pando.sqlite.internal.onstore;

import org.jspecify.annotations.NullMarked;
