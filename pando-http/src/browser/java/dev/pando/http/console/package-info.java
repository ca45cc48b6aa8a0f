/** Tests of the console in a browser. They run with {@code mvn verify -Pfull}. */
@NullMarked
package dev.pando.http.console;

import org.jspecify.annotations.NullMarked;
