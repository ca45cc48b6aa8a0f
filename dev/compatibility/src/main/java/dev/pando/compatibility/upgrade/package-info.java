/** Rolling upgrade and rollback of a cluster under load. */
@NullMarked
package dev.pando.compatibility.upgrade;

import org.jspecify.annotations.NullMarked;
