package dev.pando.cli.sql;

/** Runs the shell's statements. One thread uses it. */
interface Database extends AutoCloseable {
    /** The state of the user's transaction between two statements. */
    enum Transaction {
        NONE,
        OPEN,
        /** A failure has ended it. Statements are rejected until the user ends it too, or each would commit alone. */
        FAILED
    }

    /**
     * Runs one statement.
     *
     * @throws RuntimeException with a message for the user, if the statement fails
     */
    void run(String statement, long maxRows, ResultPrinter printer);

    Transaction transaction();

    /** Returns the most rows that a query can return. */
    long maxRows();

    /** Returns the most rows of a query without {@code --limit}. */
    long defaultRows();

    /** Rolls back any open transaction. */
    @Override
    void close();
}
