package dev.pando.access;

import dev.pando.AccessRole;
import dev.pando.Authorizer;

/**
 * One {@code grant} line of an access file. In a pattern, {@code *} matches any run of characters. Only a pattern that
 * has no other character therefore matches {@link Authorizer#ALL}.
 */
public record Grant(int line, String principal, AccessRole role, String groupPattern, String machinePattern) {
    public boolean covers(Permission needed) {
        return role.includes(needed.role())
                && covers(groupPattern, needed.group())
                && covers(machinePattern, needed.machine());
    }

    private static boolean covers(String pattern, String name) {
        return name.equals(Authorizer.ANY) || matches(pattern, name);
    }

    /** Matches without backtracking, so that no name can make a decision slow. */
    private static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1) {
            return name.equals(pattern);
        }
        if (!name.startsWith(parts[0])) {
            return false;
        }
        int position = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = name.indexOf(parts[i], position);
            if (found < 0) {
                return false;
            }
            position = found + parts[i].length();
        }
        return name.substring(position).endsWith(parts[parts.length - 1]);
    }
}
