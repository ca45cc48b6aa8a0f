package dev.pando.compatibility.surface;

import dev.pando.compatibility.harness.RunningMember;
import java.io.IOException;

/** Uses the commands that settle an alarm or give up an old cluster. */
final class AlarmTour {
    private static final int EXIT_OK = 0;

    private final CommandRecorder commands;

    AlarmTour(CommandRecorder commands) {
        this.commands = commands;
    }

    void run() throws IOException, InterruptedException {
        RunningMember leader = commands.member("alarms", "start", "--map=map");
        String via = leader.address();
        RunningMember follower = commands.member("replaced", "join", "--map=map", "--via", via);
        commands.client(via, EXIT_OK, "put", "key", "value");
        commands.client(follower.address(), EXIT_OK, "get", "key"); // waits until it has a state to replace
        commands.client(via, EXIT_OK, "dismiss-alarm");
        commands.client(via, EXIT_OK, "replace-state", follower.id(), "--yes");
        commands.client(via, EXIT_OK, "give-up-old");
        follower.process().kill();
        leader.process().kill();
    }
}
