package dev.pando.jdbc.internal.server;

import dev.pando.AccessRole;
import dev.pando.access.AccessControl;
import dev.pando.access.Caller;
import dev.pando.access.Permission;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.wire.Ending;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/**
 * Checks the roles of one session's caller on the driver's service, and audits its writes. A session keeps the role
 * that its caller had at the start, and ends if the caller loses that role. Thread-safe.
 */
final class SessionAccess {
    private static final Permission READ = permissionOf(AccessRole.READ);
    private static final Permission WRITE = permissionOf(AccessRole.WRITE);

    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final int MAX_NAME_CHARS = 100;

    /** A write's keywords and its table, index or view. It cannot match a value. */
    private static final Pattern TARGET = Pattern.compile(
            "(?i)(INSERT|REPLACE|UPDATE|DELETE|CREATE|DROP|ALTER)(\\s++(OR|ROLLBACK|ABORT|REPLACE|FAIL|IGNORE|INTO|FROM"
                    + "|TEMP|TEMPORARY|VIRTUAL|UNIQUE|TABLE|INDEX|VIEW|TRIGGER|IF|NOT|EXISTS)\\b){0,6}+"
                    + "\\s++(?<name>\"[^\"]*+\"|[\\p{L}\\p{N}_.]++)");

    private final AccessControl access;
    private final Caller caller;
    private final Permission held;

    private SessionAccess(AccessControl access, Caller caller, Permission held) {
        this.access = access;
        this.caller = caller;
        this.held = held;
    }

    private static Permission permissionOf(AccessRole role) {
        return Permission.onMachine(role, Permission.NO_GROUP, DriverService.SERVICE.name());
    }

    /** @throws Ending if the caller may not even read */
    static SessionAccess admit(AccessControl access, Caller caller) throws Ending {
        String denial = access.check(caller, "open SQL session", READ);
        if (denial != null) {
            throw new Ending(Ending.Cause.DENIED, denial);
        }
        return new SessionAccess(access, caller, access.allows(caller.principal(), WRITE) ? WRITE : READ);
    }

    boolean mayWrite() {
        return held.equals(WRITE);
    }

    /** Returns the message for a caller that has lost the session's role; null if it still has that role. */
    @Nullable String withdrawal() {
        return access.allows(caller.principal(), held) ? null : access.check(caller, "continue SQL session", held);
    }

    /**
     * Decides on a write. The audit log receives its first keyword and its table, because the rest may hold private values.
     *
     * @param shellUser see {@link dev.pando.jdbc.internal.member.RemoteDatabase}
     */
    void requireWrite(String sql, @Nullable String shellUser) throws SQLException {
        if (!access.isEnabled() && shellUser == null) {
            return;
        }
        String action = "run SQL " + keywordOf(sql) + targetOf(sql)
                + (shellUser == null ? "" : " as user " + shortened(shellUser));
        boolean isAllowed = mayWrite() && access.allows(caller.principal(), WRITE);
        if (isAllowed && shellUser != null) {
            access.audit().allowed(caller, action, WRITE);
            return;
        }
        String denial = access.check(caller, action, WRITE);
        if (denial != null || !mayWrite()) {
            String message = Objects.requireNonNullElse(
                    denial,
                    "Access denied: the caller could only read when this connection was opened. Open a new one.");
            throw new SQLNonTransientException(message, INSUFFICIENT_PRIVILEGE, Codes.SQLITE_AUTH);
        }
    }

    /** @param sql begins with a keyword, as the text of a {@link ParsedSql} does */
    private static String keywordOf(String sql) {
        int length = (int) sql.chars().takeWhile(Character::isLetter).count();
        return shortened(sql.substring(0, length)).toUpperCase(Locale.ROOT);
    }

    private static String targetOf(String sql) {
        Matcher start = TARGET.matcher(sql);
        return start.lookingAt() ? " on " + shortened(start.group("name")) : "";
    }

    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
    }
}
