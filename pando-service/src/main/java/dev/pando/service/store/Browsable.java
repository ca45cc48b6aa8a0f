package dev.pando.service.store;

import dev.pando.ConcurrentQueryable;

/** A store whose data an administrator can look at. */
public interface Browsable {
    /** Returns whether the store runs {@link Browse.Kind#SQL}. */
    boolean hasSql();

    /**
     * Pins the state, like {@link ConcurrentQueryable#beginRead}. The read changes nothing, ends within the request's
     * timeout, and throws {@link IllegalArgumentException} for a mistake in the request.
     */
    ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request);
}
