package dev.pando.lab.chaos;

import dev.pando.lab.process.MemberProcess;
import java.util.Collection;
import java.util.stream.Collectors;

/** Formats members as their display numbers, such as "1, 3", for progress messages. */
final class Names {
    private Names() {}

    static String of(MemberProcess member) {
        return String.valueOf(member.number());
    }

    static String of(Collection<MemberProcess> members) {
        return members.stream()
                .map(MemberProcess::number)
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
    }
}
