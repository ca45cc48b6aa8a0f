@NullMarked
package dev.pando.lab.process;

import org.jspecify.annotations.NullMarked;
