/** Who sent a request, and what that sender may do. Start with {@link dev.pando.http.access.Rights}. */
@NullMarked
package dev.pando.http.access;

import org.jspecify.annotations.NullMarked;
