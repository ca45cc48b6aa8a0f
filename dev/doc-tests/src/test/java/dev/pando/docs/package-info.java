@NullMarked
package dev.pando.docs;

import org.jspecify.annotations.NullMarked;
