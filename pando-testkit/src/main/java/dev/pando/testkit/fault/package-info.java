/** Injects and heals each kind of fault. */
@NullMarked
package dev.pando.testkit.fault;

import org.jspecify.annotations.NullMarked;
