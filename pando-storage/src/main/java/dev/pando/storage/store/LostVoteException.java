package dev.pando.storage.store;

import java.nio.file.Path;

/**
 * Thrown when a member's stored term and vote are lost. The member must neither vote nor acknowledge entries while
 * another member may still rely on its earlier vote, because it could vote twice in one term.
 */
public final class LostVoteException extends CorruptLogException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception for one group.
     *
     * @param file the vote file
     * @param what a sentence that describes the problem
     */
    public LostVoteException(Path file, String what) {
        super(file, 0, 0, what);
    }
}
