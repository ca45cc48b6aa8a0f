/** Commands that are sent to a running cluster. */
@NullMarked
package dev.pando.cli.remote;

import org.jspecify.annotations.NullMarked;
