/** The request keys with which callers make a command take effect once. Internal. */
@NullMarked
package dev.pando.service.keys;

import org.jspecify.annotations.NullMarked;
