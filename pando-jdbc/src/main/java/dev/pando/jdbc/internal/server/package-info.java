/** The sessions in which a member runs the connections of clients. */
@NullMarked
package dev.pando.jdbc.internal.server;

import org.jspecify.annotations.NullMarked;
