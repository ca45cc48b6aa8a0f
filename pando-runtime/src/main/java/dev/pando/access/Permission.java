package dev.pando.access;

import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.internal.argument.GroupNames;

/**
 * The role that a request needs, and the group and state machine on which it needs that role. Each of the two is a
 * name, {@link Authorizer#ALL} or {@link Authorizer#ANY}.
 *
 * <p>Use a factory method if a name comes from the request. Otherwise a caller could send the empty name, which is
 * {@link Authorizer#ANY}, and pass with a grant on something else.
 */
public record Permission(AccessRole role, String group, String machine) {
    /** The group name of a cluster that does not run on hosts. */
    public static final String NO_GROUP = Authorizer.ALL;

    public static Permission onMachine(AccessRole role, String group, String machine) {
        return new Permission(role, scopeOf(group), machine.isEmpty() ? Authorizer.ALL : machine);
    }

    public static Permission onAnyMachine(AccessRole role, String group) {
        return new Permission(role, scopeOf(group), Authorizer.ANY);
    }

    public static Permission onWholeGroup(AccessRole role, String group) {
        return new Permission(role, scopeOf(group), Authorizer.ALL);
    }

    public static Permission onAnything(AccessRole role) {
        return new Permission(role, Authorizer.ANY, Authorizer.ANY);
    }

    public static Permission onEverything(AccessRole role) {
        return new Permission(role, Authorizer.ALL, Authorizer.ALL);
    }

    /** Only a grant on all groups covers a name that users cannot give a group, such as that of the metadata group. */
    private static String scopeOf(String group) {
        return GroupNames.isValid(group) ? group : Authorizer.ALL;
    }

    /** Returns the group and state machine as a grant would spell them, for messages and the audit log. */
    public String resource() {
        if (group.equals(Authorizer.ANY)) {
            return "any group";
        }
        if (machine.equals(Authorizer.ANY)) {
            return group + "/<any state machine>";
        }
        return group + "/" + machine;
    }
}
