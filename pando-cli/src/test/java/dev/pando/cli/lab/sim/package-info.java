@NullMarked
package dev.pando.cli.lab.sim;

import org.jspecify.annotations.NullMarked;
