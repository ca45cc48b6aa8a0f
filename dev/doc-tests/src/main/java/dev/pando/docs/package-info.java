/** Parses the Markdown documentation for tests, and generates the reference pages from the code. */
@NullMarked
package dev.pando.docs;

import org.jspecify.annotations.NullMarked;
