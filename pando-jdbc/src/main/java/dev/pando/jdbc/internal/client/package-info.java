/** The connections of a process that is no member. Each passes its calls to a session on a member. */
@NullMarked
package dev.pando.jdbc.internal.client;

import org.jspecify.annotations.NullMarked;
