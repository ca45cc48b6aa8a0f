/** Source and binary compatibility of the exported Java packages. */
@NullMarked
package dev.pando.compatibility.api;

import org.jspecify.annotations.NullMarked;
