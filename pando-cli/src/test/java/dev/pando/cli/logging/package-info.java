@NullMarked
package dev.pando.cli.logging;

import org.jspecify.annotations.NullMarked;
