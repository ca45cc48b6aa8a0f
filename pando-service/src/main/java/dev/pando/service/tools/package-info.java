/**
 * Lets tools use a service through JSON, without its classes: the HTTP API, the CLI and the metrics. Internal.
 */
@NullMarked
package dev.pando.service.tools;

import org.jspecify.annotations.NullMarked;
