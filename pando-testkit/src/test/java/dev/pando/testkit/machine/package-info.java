@NullMarked
package dev.pando.testkit.machine;

import org.jspecify.annotations.NullMarked;
