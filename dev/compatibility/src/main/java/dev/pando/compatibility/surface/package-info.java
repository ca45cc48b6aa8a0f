/** Names that must stay: exports, Spring properties, commands, options, JSON fields, HTTP routes and metrics. */
@NullMarked
package dev.pando.compatibility.surface;

import org.jspecify.annotations.NullMarked;
