package dev.pando.recipes.quota;

import dev.pando.Codec;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.QuotaExceededException;
import dev.pando.StateMachine;
import dev.pando.Usage;
import dev.pando.recipes.wire.CompactCodec;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The base class of the recipes' state machines that have a {@code Quota}. A subclass reports its size, and calls
 * {@link #requireCapacity} before it grows. Runs on the state machine thread.
 *
 * <p>The size decides whether a write is rejected. All members and releases must therefore compute it in the same way.
 *
 * <p>A snapshot starts with a format number. Format 3 is a wrapper: the two quotas, followed by the subclass's
 * <i>content</i> with its own format number. While the wrapper is not needed, the content is written alone, so that
 * older releases can read it.
 */
public abstract class LimitedMachine<C, R> implements StateMachine<C, R>, Queryable<String, Usage> {
    /** The query for the size and the quota. Its argument is ignored. */
    public static final QueryType<String, Usage> USAGE = new QueryType<>(Codec.strings(), new CompactCodec<>() {
        @Override
        protected void write(Usage usage, DataOutput out) throws IOException {
            out.writeLong(usage.bytes());
            out.writeLong(usage.quotaBytes());
            out.writeBoolean(usage.isDefaultQuota());
        }

        @Override
        protected Usage read(DataInput in) throws IOException {
            return new Usage(in.readLong(), in.readLong(), in.readBoolean());
        }
    });

    /** The heap charged for a key or item, apart from its text and value. */
    public static final int ENTRY_BYTES = 160;

    private static final int FORMAT_WITH_QUOTA = 3;

    private final String noun;

    /** The quota from {@code Quota.set}, which overrides the default quota. */
    private long explicitBytes = QuotaChange.UNSET;

    private long defaultBytes = QuotaChange.UNSET;

    /** @param noun what error messages call the recipe */
    protected LimitedMachine(String noun) {
        this.noun = noun;
    }

    /** Returns the size of the state, in constant time. */
    protected abstract long bytes();

    /** Returns a view of the state without its quotas. */
    protected abstract View contentView();

    protected abstract void restoreContent(InputStream in) throws IOException;

    /**
     * Returns whether the snapshot needs format 3 even without a quota, because older releases cannot read the content.
     */
    protected boolean needsFormatThree() {
        return false;
    }

    protected final void change(QuotaChange change) {
        if (change.isDefault()) {
            defaultBytes = change.bytes();
        } else {
            explicitBytes = change.bytes();
        }
    }

    private long quotaBytes() {
        if (hasExplicitQuota()) {
            return explicitBytes;
        }
        return hasDefaultQuota() ? defaultBytes : Usage.UNLIMITED;
    }

    private boolean hasExplicitQuota() {
        return explicitBytes >= 0;
    }

    private boolean hasDefaultQuota() {
        return defaultBytes >= 0;
    }

    protected final boolean hasCapacity(long growthBytes) {
        return growthBytes <= 0 || bytes() + growthBytes <= quotaBytes();
    }

    protected final void requireCapacity(long growthBytes) {
        if (!hasCapacity(growthBytes)) {
            throw new QuotaExceededException("The " + noun + " takes " + bytes() + " bytes, and this write needs "
                    + growthBytes + " more, but its " + (hasExplicitQuota() ? "" : "default ") + "quota is "
                    + quotaBytes() + " bytes. Nothing has changed. Remove data, or raise the quota.");
        }
    }

    @Override
    public final Optional<Usage> usage() {
        return Optional.of(read(""));
    }

    @Override
    public final QueryType<String, Usage> queryType() {
        return USAGE;
    }

    @Override
    public final Usage read(String unused) {
        return new Usage(bytes(), quotaBytes(), !hasExplicitQuota());
    }

    @Override
    public final void snapshot(OutputStream out) throws IOException {
        view().orElseThrow().writeTo(out);
    }

    @Override
    public final Optional<View> view() {
        View content = contentView();
        if (!hasExplicitQuota() && !hasDefaultQuota() && !needsFormatThree()) {
            return Optional.of(content);
        }
        byte[] quotas = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(explicitBytes)
                .putLong(defaultBytes)
                .array();
        return Optional.of(out -> {
            out.write(FORMAT_WITH_QUOTA);
            out.write(quotas);
            content.writeTo(out);
        });
    }

    @Override
    public final void restore(InputStream in) throws IOException {
        PushbackInputStream peeking = new PushbackInputStream(in);
        DataInputStream data = new DataInputStream(peeking);
        int format = data.readUnsignedByte();
        if (format > FORMAT_WITH_QUOTA) {
            throw new IOException("The snapshot of a " + noun + " has format " + format
                    + ", but this version of Pando reads only formats up to " + FORMAT_WITH_QUOTA + ".");
        } else if (format == FORMAT_WITH_QUOTA) {
            explicitBytes = data.readLong();
            defaultBytes = data.readLong();
        } else {
            explicitBytes = QuotaChange.UNSET;
            defaultBytes = QuotaChange.UNSET;
            peeking.unread(format);
        }
        restoreContent(peeking);
    }
}
