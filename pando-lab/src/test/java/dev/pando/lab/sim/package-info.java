@NullMarked
package dev.pando.lab.sim;

import org.jspecify.annotations.NullMarked;
