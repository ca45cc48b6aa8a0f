/** The commands that prepare and test an access file. */
@NullMarked
package dev.pando.cli.access;

import org.jspecify.annotations.NullMarked;
