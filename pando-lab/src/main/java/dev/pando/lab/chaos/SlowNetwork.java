package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/**
 * Fault: delays some members' traffic by less than an election timeout, and adds packet loss.
 *
 * @param electionTimeout the members' election timeout; the round-trip delay is at most half of it, plus jitter
 */
record SlowNetwork(Network network, Victims victims, Random random, Duration electionTimeout) implements Fault {
    private static final int MAX_DELAY_MS = 160;
    private static final int JITTER_DIVISOR = 4;
    private static final int MAX_LOSS_PERCENT = 10;

    @Override
    public Injection inject() throws IOException, InterruptedException {
        List<MemberProcess> slowed = List.copyOf(victims.some());
        int maxDelayMs = (int) Math.min(MAX_DELAY_MS, Math.max(1, electionTimeout.toMillis() / JITTER_DIVISOR));
        Duration delay = Duration.ofMillis(1 + random.nextInt(maxDelayMs));
        int loss = random.nextInt(MAX_LOSS_PERCENT + 1);
        for (MemberProcess member : slowed) {
            network.slow(member, delay, delay.dividedBy(JITTER_DIVISOR), loss);
        }
        String what = String.format(
                Locale.ROOT,
                "delayed the traffic of %s by %,d ms, with %d %% packet loss",
                Names.of(slowed),
                delay.toMillis(),
                loss);
        return new Injection(what, Set.of(), network::heal);
    }
}
