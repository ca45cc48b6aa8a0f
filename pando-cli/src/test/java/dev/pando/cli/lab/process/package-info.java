@NullMarked
package dev.pando.cli.lab.process;

import org.jspecify.annotations.NullMarked;
