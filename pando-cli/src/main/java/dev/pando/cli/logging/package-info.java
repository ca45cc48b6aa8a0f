/** The CLI's logging: its options, the Logback configuration, and the text and JSON formats. */
@NullMarked
package dev.pando.cli.logging;

import org.jspecify.annotations.NullMarked;
