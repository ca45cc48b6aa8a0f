package dev.pando.testkit.machine;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.testkit.MachineSimulation;
import dev.pando.testkit.SimulationOptions;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** A correct state machine, to which tests add one defect. A command is "account amount", and a query an account. */
class Ledger implements StateMachine<String, String> {
    static final MachineType<String, String> TYPE = new MachineType<>("ledger", Codec.strings(), Codec.strings());

    static final SimulationOptions SHORT = SimulationOptions.DEFAULT
            .members(3, 3)
            .faultTime(Duration.ofSeconds(3))
            .operationsPerSecond(80);

    final Map<String, Long> balances = new HashMap<>();

    /** Returns a short simulation of one seed. */
    static MachineSimulation<String, String> simulation(Supplier<? extends Ledger> factory) {
        return MachineSimulation.of(TYPE, factory, Ledger::command)
                .options(SHORT)
                .seed(2);
    }

    static String command(RandomGenerator random) {
        return account(random) + " " + random.nextInt(-3, 10);
    }

    static String account(RandomGenerator random) {
        return "a" + random.nextInt(20);
    }

    @Override
    public String apply(CommandContext context, String command) {
        String[] words = command.split(" ", 2);
        long balance = balances.getOrDefault(words[0], 0L) + Long.parseLong(words[1]);
        if (balance < 0) {
            throw new CommandRejectedException("Overdrawn.");
        }
        balances.put(words[0], balance);
        return Long.toString(balance);
    }

    @Override
    public String query(String account) {
        return String.valueOf(balances.get(account));
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        write(balances, out);
    }

    static void write(Map<String, Long> balances, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(balances.size());
        for (Map.Entry<String, Long> entry : balances.entrySet()) {
            data.writeUTF(entry.getKey());
            data.writeLong(entry.getValue());
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        for (int left = data.readInt(); left > 0; left--) {
            balances.put(data.readUTF(), data.readLong());
        }
    }

    /** A ledger with one more number in its snapshot. */
    static class WithNumber extends Ledger {
        long number;

        @Override
        public void snapshot(OutputStream out) throws IOException {
            super.snapshot(out);
            new DataOutputStream(out).writeLong(number);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            number = new DataInputStream(in).readLong();
        }
    }

    /** A ledger that forgets each account's balance when it is queried. */
    static class Draining extends Ledger {
        @Override
        public String query(String account) {
            return String.valueOf(balances.remove(account));
        }
    }
}
