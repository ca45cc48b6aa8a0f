@NullMarked
package dev.pando.cli.lab.bench;

import org.jspecify.annotations.NullMarked;
