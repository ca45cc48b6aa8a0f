/** Request and response calls, with retry. */
@NullMarked
package dev.pando.client.request;

import org.jspecify.annotations.NullMarked;
