/** Supplies options from {@code PANDO_*} variables and a configuration file, as picocli default values. */
@NullMarked
package dev.pando.cli.settings;

import org.jspecify.annotations.NullMarked;
