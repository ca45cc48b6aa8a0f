/** The commands that test Pando itself. {@link dev.pando.lab.LabCommands} adds them to the CLI. */
@NullMarked
package dev.pando.lab;

import org.jspecify.annotations.NullMarked;
