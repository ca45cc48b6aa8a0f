package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/** Fault: shifts some members' wall clocks by hours or days, and later back. This must have no effect. */
record ClockJump(Clocks clocks, Victims victims, Random random) implements Fault {
    private static final int MAX_HOURS = 20 * 24;

    @Override
    public Injection inject() throws IOException, InterruptedException {
        List<MemberProcess> skewed = List.copyOf(victims.some());
        int hours = 1 + random.nextInt(random.nextBoolean() ? 24 : MAX_HOURS);
        int difference = random.nextBoolean() ? hours : -hours;
        set(skewed, Duration.ofHours(difference));
        String what = String.format(Locale.ROOT, "shifted the clocks of %s by %+,d h", Names.of(skewed), difference);
        return new Injection(what, Set.of(), () -> set(skewed, Duration.ZERO));
    }

    private void set(List<MemberProcess> members, Duration difference) throws IOException {
        for (MemberProcess member : members) {
            clocks.set(member, difference);
        }
    }
}
