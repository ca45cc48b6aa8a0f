/** Micrometer integration: {@link dev.pando.micrometer.PandoMetrics} exposes a member's metrics. */
@NullMarked
package dev.pando.micrometer;

import org.jspecify.annotations.NullMarked;
