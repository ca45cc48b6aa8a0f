/**
 * The cluster's catalog of state machines: which ones its members have and its log uses, and which commands and joining
 * members therefore fit.
 */
@NullMarked
package dev.pando.runtime.catalog;

import org.jspecify.annotations.NullMarked;
