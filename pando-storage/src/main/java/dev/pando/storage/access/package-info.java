/** What a data directory records about its server's access policy. */
@NullMarked
package dev.pando.storage.access;

import org.jspecify.annotations.NullMarked;
