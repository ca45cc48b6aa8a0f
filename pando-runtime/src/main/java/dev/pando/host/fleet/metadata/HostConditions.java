package dev.pando.host.fleet.metadata;

import dev.pando.Fleet;

/** The values of {@link Fleet.HostState#condition}. They are strings in the public API and on the wire. */
public final class HostConditions {
    public static final String OK = "ok";

    /** The host has too little disk space, or as many replicas as it accepts. */
    public static final String FULL = "full";

    /** The host responds, but has a fault such as a stalled disk. */
    public static final String UNHEALTHY = "unhealthy";

    public static final String UNREACHABLE = "unreachable";

    /** The host has not reported all its replicas to the fleet yet. */
    public static final String ENROLLING = "enrolling";

    /** The host keeps all its replicas stopped, for example because it runs on a copy of another host's directory. */
    public static final String FENCED = "fenced";

    /** The reporting host is not the controller, and so cannot tell. */
    public static final String UNKNOWN = "unknown";

    private HostConditions() {}
}
