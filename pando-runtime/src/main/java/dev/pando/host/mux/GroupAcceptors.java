package dev.pando.host.mux;

import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The groups that accept channels, by name. Thread-safe. */
final class GroupAcceptors {
    /** An acceptor, and the transport that owns its channels. */
    record Registration(GroupTransport transport, Transport.Acceptor acceptor) {}

    private final Map<String, Registration> byName = new ConcurrentHashMap<>();
    private final Function<String, Verdict.Refusal> notListening;
    private volatile ChannelGate gate = (group, client, address) -> null;

    GroupAcceptors(Function<String, Verdict.Refusal> notListening) {
        this.notListening = notListening;
    }

    /** Returns false if the name is taken. */
    boolean add(String group, Registration registration) {
        return byName.putIfAbsent(group, registration) == null;
    }

    void remove(String group) {
        byName.remove(group);
    }

    @Nullable Registration find(String group) {
        return byName.get(group);
    }

    Verdict.Refusal notListening(String group) {
        return notListening.apply(group);
    }

    ChannelGate gate() {
        return gate;
    }

    void setGate(ChannelGate gate) {
        this.gate = gate;
    }
}
