package dev.pando.lab.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Appended;
import dev.pando.cli.output.Json;
import org.jspecify.annotations.Nullable;

/**
 * One client's append to the Raft log during a chaos run.
 *
 * @param value the payload, from 1; unique within a run
 * @param where the position returned by the cluster; null unless the append was acknowledged
 */
record AppendCall(int client, long value, @Nullable Appended where, long startNs, long endNs, Outcome outcome)
        implements Call {

    @Override
    public boolean isAcknowledgedWrite() {
        return outcome == Outcome.OK;
    }

    @Override
    public ObjectNode json() {
        ObjectNode line =
                Json.object().put("client", client).put("op", "append").put("value", value);
        if (where != null) {
            line.put("index", where.index()).put("term", where.term());
        }
        return line.put("start", startNs).put("end", endNs).put("result", outcome.label());
    }
}
