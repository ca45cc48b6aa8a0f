/** What the hosts report about their replicas, merged with what the fleet has recorded. */
@NullMarked
package dev.pando.host.fleet.survey;

import org.jspecify.annotations.NullMarked;
