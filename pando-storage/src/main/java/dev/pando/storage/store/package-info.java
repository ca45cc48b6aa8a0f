/** The interfaces through which a member uses its log and its snapshots, with their options and failures. */
@NullMarked
package dev.pando.storage.store;

import org.jspecify.annotations.NullMarked;
