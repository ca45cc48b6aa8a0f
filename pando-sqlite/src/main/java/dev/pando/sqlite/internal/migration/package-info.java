/** Migrations as an application declares them. */
@NullMarked
package dev.pando.sqlite.internal.migration;

import org.jspecify.annotations.NullMarked;
