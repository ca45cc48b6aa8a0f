package dev.pando.sqlite.internal.connection;

import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** What an error of SQLite or its driver means for a replicated command. */
public enum Fault {
    /** The data has caused it, on every member. SQL that does not compile has the same code. */
    DATA,

    /** The handler has misused SQLite or the driver. */
    MISUSE,

    CORRUPTION,

    /** The member's disk, memory or locks have caused it, so other members may succeed. */
    LOCAL;

    /** Returns whether other members may not have this fault. */
    public boolean isOfMember() {
        return this == CORRUPTION || this == LOCAL;
    }

    /** Returns whether the disk has failed. Two of SQLite's I/O errors only mean a lack of memory or disk space. */
    static boolean isIoError(SQLException error) {
        return error instanceof SQLiteException sqlite
                && sqlite.getErrorCode() == SQLiteErrorCode.SQLITE_IOERR.code
                && sqlite.getResultCode() != SQLiteErrorCode.SQLITE_IOERR_NOMEM
                && sqlite.getResultCode() != SQLiteErrorCode.SQLITE_IOERR_SHMSIZE;
    }

    /** Returns whether another connection holds the write lock. The same code also reports an unfinished statement. */
    static boolean isLockedOut(SQLException error) {
        return error.getErrorCode() == SQLiteErrorCode.SQLITE_BUSY.code
                && String.valueOf(error.getMessage()).contains("(database is locked)");
    }

    public static Fault of(SQLException error) {
        if (!(error instanceof SQLiteException sqlite)) {
            // The driver's native code reports a failed allocation without a code.
            return String.valueOf(error.getMessage()).contains("Out of memory") ? LOCAL : MISUSE;
        }
        if (sqlite.getResultCode() == SQLiteErrorCode.SQLITE_CORRUPT_VTAB) {
            return MISUSE; // a full-text index that was not kept in step with its content table
        }
        return switch (sqlite.getErrorCode()) {
            case 1, 18, 19, 20 -> DATA; // ERROR, TOOBIG, CONSTRAINT, MISMATCH
            case 6, 21, 25 -> MISUSE; // LOCKED by the same connection, MISUSE, RANGE
            case 11, 26 -> CORRUPTION; // CORRUPT, NOTADB
            default -> LOCAL;
        };
    }
}
