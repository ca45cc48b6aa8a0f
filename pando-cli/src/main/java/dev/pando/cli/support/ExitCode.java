package dev.pando.cli.support;

import java.util.LinkedHashMap;
import java.util.Map;

/** The CLI's exit codes. The numbers are a stable interface. */
public enum ExitCode {
    OK(0, "success; a member shut down gracefully (including on SIGTERM or SIGINT) or left its cluster"),
    FAILED(1, "failure; standard error gives the reason and the remedy"),
    USAGE(2, "invalid options or arguments"),
    UNKNOWN(3, "outcome unknown; the operation may have taken effect (at most once), or may still do so"),
    UNREACHABLE(4, "no member or no leader responded; retry"),
    REMOVED(5, "the member was removed from its cluster, or was started again after it had left or been removed"),
    STORAGE(6, "the member stopped because a write or fsync failed; fix the disk, then resume it"),
    DAMAGED(7, "the member stopped because data it needs is corrupt; resume it to repair the data"),
    NOT_FOUND(8, "the key has no value, the queue has no such item, or the election has no leader"),
    CONFLICT(9, "the version, value or token does not match, or the lock is taken; nothing was changed"),
    QUOTA_EXCEEDED(10, "the map, lock table or queue has reached its quota; nothing was changed"),
    LOCK_LOST(11, "the lock or the leadership was lost; a command that ran under it was ended"),
    ACCESS_DENIED(12, "the access policy denies the request; standard error names the missing role"),
    QUARANTINED(13, "the member's data is a duplicate or has another history than its cluster; keep the directory"),
    DECLARED_ERROR(14, "the service's command or query ended with one of its declared errors"),
    COMMAND_NOT_EXECUTABLE(126, "the command given to lock or elect is not executable"),
    COMMAND_NOT_FOUND(127, "the command given to lock or elect was not found"),
    CLOSED_PIPE(141, "the reader closed standard output before the result was written, as `head` does");

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    public int code() {
        return code;
    }

    /** Returns the description shown in the help. */
    public String meaning() {
        return meaning;
    }

    /** Returns the codes and their descriptions, formatted for {@code --help}. */
    public static Map<String, String> listed() {
        Map<String, String> list = new LinkedHashMap<>();
        for (ExitCode value : values()) {
            list.put(" " + value.code, value.meaning);
        }
        return list;
    }
}
