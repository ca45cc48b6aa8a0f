/**
 * The documentation as a program sees it: its pages with their headings, links, names and snippets; the references that are
 * written from the code; and the site that is made of all of it.
 */
@NullMarked
package dev.pando.docs;

import org.jspecify.annotations.NullMarked;
