/** The driver's service and its store: the write lock, and the leader's check of each commit. */
@NullMarked
package dev.pando.jdbc.internal.store;

import org.jspecify.annotations.NullMarked;
