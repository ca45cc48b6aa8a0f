/** The stored form of scheduled commands and outboxes, which is the same in every store. Internal. */
@NullMarked
package dev.pando.service.agenda;

import org.jspecify.annotations.NullMarked;
