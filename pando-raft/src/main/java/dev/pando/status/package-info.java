/** The wire representation of a status, shared by members and clients. */
@NullMarked
package dev.pando.status;

import org.jspecify.annotations.NullMarked;
