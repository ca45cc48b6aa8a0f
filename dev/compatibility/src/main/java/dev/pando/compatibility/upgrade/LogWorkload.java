package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
    public List<String> read(Client client) throws IOException, InterruptedException {
        return client.member().readLog();
    }

    @Override
    public List<String> catalog() {
        return List.of();
    }

    @Override
    public String writeAndRead(Client client, List<String> acknowledged) throws IOException, InterruptedException {
        String payload = Load.payload(acknowledged.size());
        Path input = Files.writeString(client.file("input"), payload + "\n");
        String write = client.pando("append", input.toString()).strip() + " " + payload;
        awaitWrite(client.member().http(), write);

        List<String> expected = new ArrayList<>(acknowledged);
        expected.add(write);
        client.expect("tail", expected, Transcripts.ofEntries(Json.parseAll(client.pando("tail", "--json"))));
        return write;
    }
}
