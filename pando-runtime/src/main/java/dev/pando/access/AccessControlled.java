package dev.pando.access;

/** A member or host. The HTTP server and the metrics find its access control through this interface. */
public interface AccessControlled {
    AccessControl accessControl();

    /** Returns the group name that grants must cover; {@link Permission#NO_GROUP} except for a replica on a host. */
    default String accessGroup() {
        return Permission.NO_GROUP;
    }

    /** Returns whether the operator has allowed plaintext on any address. */
    default boolean isInsecure() {
        return false;
    }
}
