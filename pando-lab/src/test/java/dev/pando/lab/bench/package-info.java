@NullMarked
package dev.pando.lab.bench;

import org.jspecify.annotations.NullMarked;
