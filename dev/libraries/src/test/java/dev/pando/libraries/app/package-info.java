/** The programs that the tests run with another class path. They use only Pando's public API. */
@NullMarked
package dev.pando.libraries.app;

import org.jspecify.annotations.NullMarked;
