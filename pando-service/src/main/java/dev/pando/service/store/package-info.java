/** What a transactional service needs of its store. Internal: only Pando's own stores implement it. */
@NullMarked
package dev.pando.service.store;

import org.jspecify.annotations.NullMarked;
