/** Encodings on which all members and clients must agree. Depends on no other package, so the API can use it. */
@NullMarked
package dev.pando.internal.format;

import org.jspecify.annotations.NullMarked;
