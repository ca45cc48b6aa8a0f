/** The features that depend on the protocol level. Exported only to Pando's own modules. */
@NullMarked
package dev.pando.core.feature;

import org.jspecify.annotations.NullMarked;
