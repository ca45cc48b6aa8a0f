package dev.pando.internal.call;

/** The calls that a member makes into application code, such as a state machine, its factory and its codecs. */
public enum MachineCall {
    GROUP_OPTIONS("the function of host()"),
    FACTORY("its factory"),
    HAS_INITIAL_STATE("hasInitialState()"),
    DECODE_COMMAND("the command codec's decode()"),
    REQUIRED_ROLE("the command codec's requiredRole()"),
    DESCRIBE_ADMIN_COMMAND("the command codec's auditAction() or requiresAdminOfEverything()"),
    APPLY("apply()"),
    EVALUATE("a handler"),
    CHECK_VERSION("the check of requiredVersion()"),
    ENCODE_RESULT("the result codec's encode()"),
    RESULT_CHECKSUM("the result codec's resultChecksum()"),
    ON_DEADLINE("onDeadline()"),
    NEXT_DEADLINE("nextDeadlineMs()"),
    CHECK_MIGRATIONS("the check of migrationChecksum()"),
    END_BATCH("endBatch()"),
    USAGE("usage()"),
    WRITE_STALL("writeStall()"),
    ON_INDEX_ADVANCED("onIndexAdvanced()"),
    COMPACTION_POLICY("the compaction policy"),
    COMPACTION_EVENTS("the events of a compaction"),
    MAY_INTERRUPT_QUERIES("mayInterruptQueries()"),
    QUERY_TYPE("queryType()"),
    QUERY("a query"),
    BEGIN_READ("beginRead()"),
    RUN_READ("a read's run()"),
    CLOSE_READ("a read's close()"),
    WAIT_KEY("waitKey()"),
    COMMAND_IF_ABANDONED("commandIfAbandoned()"),
    COMMANDS_IF_SESSIONS_ENDED("commandsIfSessionsEnded()"),
    SNAPSHOT("snapshot()"),
    VIEW("view()"),
    WRITE_VIEW("a view's writeTo()"),
    RELEASE_VIEW("a view's release()"),
    CHECKPOINT("checkpoint()"),
    CHECKPOINT_TASK("a checkpoint's task"),
    RESTORE("restore()"),
    CLOSE("close()");

    private final String text;

    MachineCall(String text) {
        this.text = text;
    }

    /** Returns the call's name for a message, as in "failed in apply()". */
    @Override
    public String toString() {
        return text;
    }
}
