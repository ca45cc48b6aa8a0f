/** The client's administration of groups: it enrols hosts, submits operations to their fleet, and follows them. */
@NullMarked
package dev.pando.client.groups;

import org.jspecify.annotations.NullMarked;
