package dev.pando.internal.format;

/** Interprets the role that a status or a listing gives a member. */
public final class Roles {
    private Roles() {}

    /** Returns whether a member with this role votes. A leader is a voter too. */
    public static boolean isVoter(String role) {
        return role.equals("voter") || role.equals("leader");
    }
}
