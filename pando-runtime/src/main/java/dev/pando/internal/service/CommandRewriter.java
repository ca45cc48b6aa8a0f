package dev.pando.internal.service;

/**
 * Lets the leader put what only it knows into a command, such as a limit that follows from its heap. A state machine's
 * factory may implement this interface. Called on the node's event loop.
 */
public interface CommandRewriter {
    /**
     * Returns the payload to append, which has the same size.
     *
     * @param payload a command that the codec has decoded; must not be modified
     */
    byte[] forLog(byte[] payload);
}
