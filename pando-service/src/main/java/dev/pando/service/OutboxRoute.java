package dev.pando.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.values.RowJson;

/** An outbox, with the encoding of its messages and the code that delivers them. Immutable. */
record OutboxRoute<M>(Outbox<M> outbox, RowJson<M> json, Outbox.Delivery<M> delivery) {
    void deliver(StoredAgenda.Waiting message) throws Exception {
        delivery.deliver(
                message.id(), json.decode(message.json().getBytes(UTF_8)).value());
    }
}
