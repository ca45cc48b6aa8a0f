package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Fault: freezes some members with SIGSTOP, which they cannot detect. */
record Pause(Victims victims) implements Fault {
    @Override
    public Injection inject() throws IOException, InterruptedException {
        List<MemberProcess> paused = List.copyOf(victims.some());
        for (MemberProcess member : paused) {
            member.pause();
        }
        return new Injection("paused " + Names.of(paused), Set.copyOf(paused), () -> proceed(paused));
    }

    private static void proceed(List<MemberProcess> paused) throws IOException, InterruptedException {
        for (MemberProcess member : paused) {
            member.proceed();
        }
    }
}
