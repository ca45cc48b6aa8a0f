package dev.pando.status;

import dev.pando.transport.Packet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Checks a member's attributes, and carries them in a status packet. Like {@link AccessReports}, they travel as events
 * of a kind that earlier versions forward but ignore. An event's detail is {@code NAME=VALUE}. Stateless.
 */
public final class Attributes {
    private static final String KIND = "ATTRIBUTE";
    private static final int MAX_COUNT = 16;

    /** With the name, this must stay below the 1,000 bytes at which every release truncates an event's detail. */
    private static final int MAX_VALUE_BYTES = 512;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._/-]{1,64}");

    private Attributes() {}

    /** Returns an immutable copy with one attribute added or replaced. Throws if that would exceed a limit. */
    public static Map<String, String> with(Map<String, String> attributes, String name, String value) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(value, "value");
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("An attribute's name must be 1 to 64 ASCII letters, digits, '.', '_',"
                    + " '-' or '/', but was '" + name + "'.");
        }
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("Attribute '" + name + "' has " + bytes + " bytes; the limit is "
                    + MAX_VALUE_BYTES + ". Keep larger values in a state machine.");
        }
        Map<String, String> all = new TreeMap<>(attributes);
        all.put(name, value);
        if (all.size() > MAX_COUNT) {
            throw new IllegalArgumentException("Attribute '" + name + "' exceeds the limit of " + MAX_COUNT
                    + " attributes. Keep further values in a state machine.");
        }
        return Collections.unmodifiableMap(all);
    }

    /** Returns a status that also has the attributes. In a full packet, they replace the last peers' access reports. */
    public static Packet.StatusReply addTo(Packet.StatusReply status, Map<String, String> attributes) {
        if (attributes.isEmpty()) {
            return status;
        }
        List<Packet.MemberEvent> others = status.vitals().events();
        int kept = Math.min(others.size(), Packet.Vitals.MAX_EVENTS - attributes.size());
        List<Packet.MemberEvent> events = new ArrayList<>(others.subList(0, kept));
        attributes.forEach((name, value) -> events.add(encode(name, value)));
        return status.withEvents(events);
    }

    private static Packet.MemberEvent encode(String name, String value) {
        return new Packet.MemberEvent(/* number= */ 0, /* atMs= */ 0, KIND, /* term= */ 0, null, name + "=" + value);
    }

    /**
     * Returns whether a status has the leader's attributes. A follower that reaches no leader responds with its own
     * status, and a witness leads only until it has transferred leadership.
     */
    public static boolean isFromLeader(Packet.StatusReply status) {
        return status.self().equals(status.leader())
                && !PeerReport.of(status).witnesses().contains(status.self());
    }

    /** Returns the attributes of a status's sender. */
    public static Map<String, String> of(Packet.StatusReply status) {
        Map<String, String> attributes = new TreeMap<>();
        for (Packet.MemberEvent event : status.vitals().events()) {
            String detail = event.detail();
            int separator = detail.indexOf('=');
            if (event.kind().equals(KIND) && separator > 0) {
                attributes.put(detail.substring(0, separator), detail.substring(separator + 1));
            }
        }
        return Collections.unmodifiableMap(attributes);
    }
}
