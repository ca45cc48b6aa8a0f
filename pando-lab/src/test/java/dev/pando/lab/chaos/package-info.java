@NullMarked
package dev.pando.lab.chaos;

import org.jspecify.annotations.NullMarked;
