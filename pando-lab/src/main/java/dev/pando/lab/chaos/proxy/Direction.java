package dev.pando.lab.chaos.proxy;

/** The direction of traffic on a proxied connection. */
public enum Direction {
    /** From the caller to the member behind the proxy. */
    TO_MEMBER,
    /** From the member behind the proxy to the caller. */
    FROM_MEMBER
}
