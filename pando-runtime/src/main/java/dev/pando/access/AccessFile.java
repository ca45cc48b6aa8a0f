package dev.pando.access;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The file that holds a server's access {@link Policy}. An operator may edit it while the server runs, so
 * {@link AccessControl} reloads it periodically. If the new content is unusable, the last usable policy stays in use.
 *
 * <p>One thread at a time reloads the file. Any thread may read the policy.
 */
public final class AccessFile {
    private final String name;
    private final Source source;
    private volatile Policy policy;
    private volatile String problem = "";

    /** The result of the previous read. */
    private Reading previous;

    /** The result that {@link #policy} and {@link #problem} reflect. */
    private Reading applied;

    /** Supplies the file's bytes. The simulator replaces the file system with it. */
    @FunctionalInterface
    public interface Source {
        byte[] read() throws IOException;
    }

    /** The content of the file, or why it could not be read. */
    private record Reading(ByteBuffer content, String failure) {}

    public AccessFile(String name, Source source) throws PolicyException {
        this.name = name;
        this.source = source;
        this.previous = read();
        this.applied = previous;
        this.policy = parse(previous);
    }

    public static AccessFile open(Path path) throws PolicyException {
        return new AccessFile(path.toString(), () -> {
            try (InputStream in = Files.newInputStream(path)) {
                return in.readNBytes(PolicyParser.MAX_BYTES + 1); // one more, so that the parser sees an excess
            }
        });
    }

    public Policy policy() {
        return policy;
    }

    String name() {
        return name;
    }

    /** Returns why the file's present content is not in use; empty if it is. */
    String problem() {
        return problem;
    }

    /**
     * Reads the file. A file that is half written may parse, and lack a {@code deny} line or a grant. New content
     * therefore counts only when two successive calls find it.
     *
     * @return whether new content was accepted or rejected
     */
    boolean reload() {
        Reading reading = read();
        if (!reading.equals(previous)) {
            previous = reading;
            return false;
        }
        if (reading.equals(applied)) {
            return false;
        }
        applied = previous;
        try {
            policy = parse(reading);
            problem = "";
        } catch (PolicyException e) {
            problem = e.getMessage();
        }
        return true;
    }

    private Reading read() {
        try {
            return new Reading(ByteBuffer.wrap(source.read()), "");
        } catch (NoSuchFileException e) {
            return failure("does not exist.");
        } catch (java.nio.file.AccessDeniedException e) {
            return failure("is not readable by this process. Check its permissions.");
        } catch (IOException e) {
            return failure("cannot be read: " + e.getMessage() + ".");
        }
    }

    private Reading failure(String reason) {
        return new Reading(ByteBuffer.allocate(0), "The access file " + name + " " + reason);
    }

    @SuppressWarnings("ByteBufferBackingArray") // the buffer wraps a whole array
    private Policy parse(Reading reading) throws PolicyException {
        if (!reading.failure().isEmpty()) {
            throw new PolicyException(reading.failure());
        }
        return PolicyParser.parse(name, reading.content().array());
    }
}
