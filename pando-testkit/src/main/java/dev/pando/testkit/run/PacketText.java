package dev.pando.testkit.run;

import dev.pando.core.message.Message;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import java.util.Map;

/** Formats a packet as a short description that starts with its type. */
final class PacketText {
    private PacketText() {}

    static String of(Packet packet) {
        if (packet instanceof Packet.Raft raft) {
            return of(raft.message());
        }
        String type = packet.getClass().getSimpleName();
        if (packet instanceof Packet.Append append) {
            return type + " of session " + Long.toHexString(append.session()) + " from " + append.firstSequence() + ", "
                    + append.payloads().size() + " payloads";
        } else if (packet instanceof Packet.CommandResults results) {
            return type + " of session " + Long.toHexString(results.session()) + " from " + results.firstSequence()
                    + ", " + results.outcomes().size() + " outcomes";
        }
        return type;
    }

    /** @param groups the group of each channel on the message's link, to which an opening is added */
    static String of(MuxMessage message, Map<Long, String> groups) {
        String type = message.getClass().getSimpleName();
        if (message instanceof MuxMessage.Open open) {
            groups.put(open.channel(), open.group());
            return type + " in " + open.group();
        } else if (message instanceof MuxMessage.Data data) {
            return of(data.packet()) + " in " + groups.get(data.channel());
        } else if (message instanceof MuxMessage.Chunk chunk) {
            return type + " in " + groups.get(chunk.channel());
        } else if (message instanceof MuxMessage.Close close) {
            return type + " in " + groups.get(close.channel());
        } else if (message instanceof MuxMessage.Heartbeat heartbeat && heartbeat.isDiskStalled()) {
            return type + ", disk stalled";
        }
        return type;
    }

    private static String of(Message message) {
        String type = message.getClass().getSimpleName() + " term " + message.term();
        if (message instanceof Message.AppendRequest request) {
            String what = request.entries().isEmpty()
                    ? ", no entries after " + request.previousIndex()
                    : ", " + (request.previousIndex() + 1) + " to " + request.lastIndex();
            return type + what + ", commit " + request.commitIndex();
        } else if (message instanceof Message.AppendResponse response) {
            return type + (response.success() ? ", accepted up to " : ", rejected ") + response.index();
        } else if (message instanceof Message.VoteRequest request) {
            return type + (request.pre() ? ", pre-vote" : "") + (request.transfer() ? ", transfer" : "")
                    + ", last index " + request.lastIndex() + " of term " + request.lastTerm();
        } else if (message instanceof Message.VoteResponse response) {
            return type + (response.pre() ? ", pre-vote" : "") + (response.granted() ? ", granted" : ", rejected");
        } else if (message instanceof Message.Removed removed) {
            return type + ", at index " + removed.index();
        }
        return type;
    }
}
