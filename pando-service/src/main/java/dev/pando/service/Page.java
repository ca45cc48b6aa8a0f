package dev.pando.service;

import java.util.List;
import java.util.Optional;

/**
 * A part of a {@link Scan}, which a query can return as it is.
 *
 * @param next the token for the following page; empty on the last page
 *
 * @apiNote Application API.
 */
public record Page<T>(List<T> items, Optional<String> next) {}
