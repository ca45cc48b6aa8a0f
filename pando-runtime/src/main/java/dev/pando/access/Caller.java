package dev.pando.access;

import dev.pando.transport.Principal;

/** The sender of a request, and the address that the request came from. */
public record Caller(Principal principal, String address) {}
