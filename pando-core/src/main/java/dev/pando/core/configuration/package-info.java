/** A cluster's configuration: its members and their quorums, its protocol level and its catalog. */
@NullMarked
package dev.pando.core.configuration;

import org.jspecify.annotations.NullMarked;
