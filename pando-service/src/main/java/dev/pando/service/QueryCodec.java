package dev.pando.service;

import dev.pando.Codec;
import dev.pando.core.membership.ProtocolLevel;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Encodes a service's queries as {@link Frames}. Thread-safe. */
record QueryCodec(Declarations declarations) implements Codec<Query<?>> {
    /** A query that has no result while its outcome has the checksum that its caller already knows. */
    record Changed(long knownChecksum, Query<?> query) implements Query<Object> {
        @Override
        public Optional<String> waitKey() {
            return query.waitKey();
        }
    }

    @Override
    public byte[] encode(Query<?> query) {
        if (query instanceof Changed changed) {
            byte[] header = Codec.longs().encode(changed.knownChecksum());
            return Frames.encode(
                    Frames.CHANGED, declarations.request(changed.query().getClass()), header, changed.query());
        }
        return Frames.encode(Frames.PLAIN, declarations.request(query.getClass()), Frames.NO_HEADER, query);
    }

    @Override
    public Query<?> decode(byte[] encoded) {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        try {
            boolean hasChecksum = Frames.readForm(bytes, Frames.CHANGED);
            RequestType type = declarations.request(Frames.readName(bytes), Query.class);
            long checksum = hasChecksum ? bytes.getLong() : 0;
            Query<?> query = (Query<?>) type.decode(bytes, ProtocolLevel.HIGHEST);
            return hasChecksum ? new Changed(checksum, query) : query;
        } catch (BufferUnderflowException e) {
            throw Frames.malformed();
        }
    }
}
