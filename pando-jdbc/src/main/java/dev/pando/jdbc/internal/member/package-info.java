/** Starts and stops the member that a URL describes. */
@NullMarked
package dev.pando.jdbc.internal.member;

import org.jspecify.annotations.NullMarked;
