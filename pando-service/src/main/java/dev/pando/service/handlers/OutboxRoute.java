package dev.pando.service.handlers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.service.Outbox;
import dev.pando.service.agenda.StoredOutboxes;
import dev.pando.service.values.RowJson;
import java.util.Set;

/** An outbox, with its settings, the encoding of its messages and the code that delivers them. Immutable. */
public record OutboxRoute<M>(
        Outbox<M> outbox,
        String name,
        int maxMessages,
        boolean isStrictlyOrdered,
        RowJson<M> json,
        Outbox.NumberedDelivery<M> delivery) {
    /** Decodes and delivers a message. It throws if this release lacks a field, which may have been renamed. */
    public void deliver(StoredOutboxes.Waiting message) throws Exception {
        RowJson.Decoded<M> decoded = json.decodeMessage(message.json().getBytes(UTF_8));
        Set<String> unknown = json.unexplainedFieldsOf(decoded);
        if (!unknown.isEmpty()) {
            throw new IllegalStateException(
                    "The message has the fields " + unknown + ", which this release lacks. Give a"
                            + " renamed field its old name in @JsonProperty, or name a removed one in @JsonIgnoreProperties.");
        }
        delivery.deliver(message.id(), decoded.value(), message.failures() + 1);
    }
}
