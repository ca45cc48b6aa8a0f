package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;

/**
 * Settings shared by all processes of an application. Each process keeps them in memory, and a read returns the latest
 * value written by any process.
 */
public final class Settings implements AutoCloseable {
    private final Member member;
    private final ReplicatedMap map;

    private Settings(Member member) {
        this.member = member;
        this.map = ReplicatedMap.of(member, "settings");
    }

    private static RaftOptions options(Path data) {
        return ReplicatedMap.register(Raft.options().dataDir(data), "settings");
    }

    /** Starts the first process of the cluster. After a restart it resumes from its data directory. */
    public static Settings first(Path data, String listen) {
        return new Settings(options(data).start(listen));
    }

    /** Starts another process, which joins the cluster through the running process at {@code other}. */
    public static Settings shared(Path data, String listen, String other) {
        return new Settings(options(data).join(listen, List.of(other)));
    }

    public void set(String name, String value) {
        map.put(name, value.getBytes(UTF_8));
    }

    public Optional<String> get(String name) {
        return map.get(name).map(MapValue::bytes).map(bytes -> new String(bytes, UTF_8));
    }

    /** Returns the address that other processes use to join through this one. */
    public String address() {
        return member.self().address();
    }

    @Override
    public void close() {
        member.close();
    }

    /** Arguments: {@code LISTEN [OTHER]}. Enter {@code name=value} to set a value, or {@code name} to print it. */
    public static void main(String[] args) {
        Path data = Path.of("data", args[0].replace(":", ""));
        try (Settings settings = args.length == 1 ? first(data, args[0]) : shared(data, args[0], args[1]);
                Scanner lines = new Scanner(System.in, UTF_8)) {
            System.out.println(
                    "Ready at " + settings.address() + ". Enter name=value to set a value, or name to print it.");
            while (lines.hasNextLine()) {
                String[] words = lines.nextLine().split("=", 2);
                if (words.length == 2) {
                    settings.set(words[0], words[1]);
                } else {
                    System.out.println(settings.get(words[0]).orElse("(not set)"));
                }
            }
        }
    }
}
