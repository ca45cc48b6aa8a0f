/** The driver's connections, and their transactions on the local member. */
@NullMarked
package dev.pando.jdbc.internal.connection;

import org.jspecify.annotations.NullMarked;
