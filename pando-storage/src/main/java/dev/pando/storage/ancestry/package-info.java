/** The record that a recovery leaves in a member's identity. */
@NullMarked
package dev.pando.storage.ancestry;

import org.jspecify.annotations.NullMarked;
