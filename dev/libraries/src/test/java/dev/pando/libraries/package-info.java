/** Tests of Pando beside an application's libraries, class loaders and threads. */
@NullMarked
package dev.pando.libraries;

import org.jspecify.annotations.NullMarked;
