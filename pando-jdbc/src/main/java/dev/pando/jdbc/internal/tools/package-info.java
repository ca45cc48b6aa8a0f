/** Registers the driver with tools that have their own list of URLs. Only those tools load these classes. */
@NullMarked
package dev.pando.jdbc.internal.tools;

import org.jspecify.annotations.NullMarked;
