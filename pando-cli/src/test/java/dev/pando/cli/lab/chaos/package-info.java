@NullMarked
package dev.pando.cli.lab.chaos;

import org.jspecify.annotations.NullMarked;
