package dev.pando.compatibility.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.Json;
import java.io.IOException;
import java.util.List;

/** Appends to a raw log, which is never compacted, so that a lost, duplicated or reordered append stays visible. */
public final class LogWorkload implements Workload {
    @Override
    public String target() {
        return "log";
    }

    @Override
    public List<String> memberOptions() {
        return List.of();
    }

    @Override
    public void awaitWrite(Http member, String write) throws IOException, InterruptedException {
        member.get("/log?follow=true&limit=1&from=" + write.substring(0, write.indexOf(' ')));
    }

    @Override
    public boolean needsMoreWrites(Http member) {
        return false;
    }

    @Override
    public List<String> read(Http member) throws IOException, InterruptedException {
        JsonNode leaderCommitIndex = member.getJson("/status").required("commitIndex");
        return Json.parseAll(member.get("/log?follow=true&from=1&limit=" + leaderCommitIndex)).stream()
                .filter(entry -> entry.required("kind").asText().equals("data"))
                .map(entry -> entry.required("index") + " "
                        + entry.required("payload").asText())
                .toList();
    }
}
