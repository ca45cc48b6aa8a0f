package dev.pando.service.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.EffectChain;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.rows.Changes;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.StoredKey;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.function.Function;

/** Describes a service's log entries without its classes: a command, or the effect of a transactional one. */
public final class EntryJson {
    private final Function<byte[], JsonNode> otherChanges;

    /** @param otherChanges describes the changes of a store other than tables */
    public EntryJson(Function<byte[], JsonNode> otherChanges) {
        this.otherChanges = otherChanges;
    }

    /** Throws a {@link RuntimeException} if the payload is neither a command nor an effect. */
    public ObjectNode describe(byte[] payload) {
        ByteBuffer bytes = ByteBuffer.wrap(payload);
        return EffectChain.isEffect(bytes) ? ofEffect(EffectChain.decode(bytes)) : ofCommand(bytes);
    }

    private static ObjectNode ofCommand(ByteBuffer bytes) {
        boolean hasKey = Frame.readForm(bytes, Frame.KEYED);
        ObjectNode node =
                ExactJson.object().put("command", Frame.readName(bytes)).put("hasKey", hasKey);
        if (hasKey) {
            RequestKey.decode(bytes);
        }
        return node.set("request", ExactJson.parse(Frame.readJson(bytes)));
    }

    private ObjectNode ofEffect(Effect effect) {
        ObjectNode node = ExactJson.object().put("command", effect.name()).put("hasKey", effect.key() != null);
        node.put("date", Instant.ofEpochMilli(effect.dateMs()).toString());
        switch (effect.ending()) {
            case RETURNED -> addOutcome(node, effect);
            case REJECTED -> node.put("rejection", new String(effect.outcome(), UTF_8));
            case FAILED -> node.put("failure", new String(effect.outcome(), UTF_8));
        }
        return node.set("changes", ofChanges(effect.changes()));
    }

    private static void addOutcome(ObjectNode node, Effect effect) {
        if (effect.outcome().length == 0) {
            return; // the effect has no caller
        }
        Reply reply = Reply.of(effect.name(), effect.outcome());
        if (reply.error() == null) {
            node.set("result", reply.value());
        } else {
            node.put("error", reply.error()).put("message", reply.message()).set("fields", reply.value());
        }
    }

    private JsonNode ofChanges(byte[] changes) {
        ArrayNode rows = ExactJson.object().arrayNode();
        if (changes.length == 0) {
            return rows;
        }
        if (!Changes.areOfTables(changes)) {
            return otherChanges.apply(changes);
        }
        for (Row row : Changes.decode(changes)) {
            StoredKey key = StoredKey.decode(row.key());
            ObjectNode change = rows.addObject().put(row.isDeletion() ? "remove" : "put", key.table());
            change.set("key", ExactJson.treeOf(key.value()));
            if (!row.isDeletion()) {
                change.set("value", ExactJson.parse(row.value()));
            }
        }
        return rows;
    }
}
