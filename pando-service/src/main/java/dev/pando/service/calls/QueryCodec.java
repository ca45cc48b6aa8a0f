package dev.pando.service.calls;

import dev.pando.Codec;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.service.Query;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.JsonService;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes each of a service's queries as a {@link Frame}. Thread-safe. */
public record QueryCodec(ServiceDefinition service) implements Codec<Query<?>>, JsonService.Source {
    /** A query that has no result while its outcome has the checksum that its caller already knows. */
    public record Changed(long knownChecksum, Query<?> query) implements Query<Object> {
        @Override
        public Optional<String> waitKey() {
            return query.waitKey();
        }
    }

    /** A query that needs no handler. */
    public record OfTool(BuiltIn query) implements Query<Object> {}

    @Override
    public byte[] encode(Query<?> query) {
        if (query instanceof OfTool tool) {
            return Frame.encode(tool.query());
        }
        if (query instanceof Changed changed) {
            byte[] header = Codec.longs().encode(changed.knownChecksum());
            return typeOf(changed.query()).encode(Frame.CHANGED, header, changed.query());
        }
        return typeOf(query).encodePlain(query);
    }

    private RequestType typeOf(Query<?> query) {
        return service.declarations().request(query.getClass());
    }

    @Override
    public Query<?> decode(byte[] encoded) {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        try {
            String builtIn = readBuiltInName(bytes);
            if (builtIn != null) {
                return new OfTool(new BuiltIn(builtIn, ExactJson.parse(Frame.readJson(bytes))));
            }
            boolean hasChecksum = Frame.readForm(bytes, Frame.CHANGED);
            RequestType type = service.declarations().request(Frame.readName(bytes), Query.class);
            long checksum = hasChecksum ? bytes.getLong() : 0;
            type.body().checkNew(Frame.readJson(bytes.duplicate()));
            Query<?> query = (Query<?>) type.decode(bytes, ProtocolLevel.HIGHEST);
            return hasChecksum ? new Changed(checksum, query) : query;
        } catch (BufferUnderflowException e) {
            throw Frame.malformed();
        }
    }

    /** Reads the form and the name of a built-in query. For any other frame, reads nothing and returns null. */
    static @Nullable String readBuiltInName(ByteBuffer bytes) {
        if (!bytes.hasRemaining() || bytes.get(bytes.position()) != Frame.BUILT_IN) {
            return null;
        }
        bytes.get();
        return Frame.readName(bytes);
    }

    @Override
    public JsonService asJson() {
        return new DeclaredJson(service);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof QueryCodec codec && service.declarations().equals(codec.service.declarations());
    }

    @Override
    public int hashCode() {
        return service.declarations().hashCode();
    }
}
