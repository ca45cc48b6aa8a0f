@NullMarked
package dev.pando.lab;

import org.jspecify.annotations.NullMarked;
