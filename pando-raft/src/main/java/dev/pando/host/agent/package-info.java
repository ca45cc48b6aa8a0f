/** A host's part in its fleet: its replica of the metadata group, and keeping its other replicas in line with that. */
@NullMarked
package dev.pando.host.agent;

import org.jspecify.annotations.NullMarked;
