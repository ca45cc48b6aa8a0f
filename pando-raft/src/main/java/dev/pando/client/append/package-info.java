/** Numbers, sends and retries appends. */
@NullMarked
package dev.pando.client.append;

import org.jspecify.annotations.NullMarked;
