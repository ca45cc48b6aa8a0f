package dev.pando.examples;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * A state machine for seat reservations. The command {@code 12A ann} reserves a seat, and the query {@code 12A} looks
 * it up. Both return the seat's holder.
 */
public final class Seats implements StateMachine<String, String> {
    public static final MachineType<String, String> TYPE = new MachineType<>("seats", Codec.strings(), Codec.strings());

    private final Map<String, String> holders = new TreeMap<>();

    @Override
    public String apply(CommandContext context, String command) {
        String[] words = command.split(" ", 2);
        if (words.length < 2) {
            throw new CommandRejectedException("Expected a seat and a name, such as: 12A ann.");
        }
        String holder = holders.putIfAbsent(words[0], words[1]);
        if (holder != null && !holder.equals(words[1])) {
            throw new CommandRejectedException(words[0] + " is already reserved by " + holder + ".");
        }
        return words[1];
    }

    @Override
    public String query(String seat) {
        return holders.getOrDefault(seat, "free");
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        Properties all = new Properties();
        all.putAll(holders);
        all.store(out, null);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        Properties all = new Properties();
        all.load(in);
        holders.clear();
        all.stringPropertyNames().forEach(seat -> holders.put(seat, all.getProperty(seat)));
    }
}
