/** The programs of docs/guide/tutorial.md, and the test that follows that page. */
@NullMarked
package dev.pando.examples.tutorial;

import org.jspecify.annotations.NullMarked;
