/** File names, message texts and helpers that the packages of this module share. Depends on none of them. */
@NullMarked
package dev.pando.storage.internal;

import org.jspecify.annotations.NullMarked;
