package dev.pando.compatibility.programs;

import dev.pando.service.Command;
import dev.pando.service.Service;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A service on the heap. Its collections share records, strings and mutable objects, and two have a comparator. */
final class MailService {
    private static final Service SERVICE =
            SampleService.declare(Service.named("mail")).command("send", Send.class);

    static final SampleService SAMPLE = new SampleService(
            SERVICE.onHeap(MailService::new)
                    .onCommand(Send.class, MailService::send)
                    .onQuery(SampleService.Dump.class, (state, query) -> state.dump()),
            MailService::commands);

    enum Priority {
        LOW,
        HIGH
    }

    record Mail(String subject, Priority priority, LocalDate date, Optional<BigDecimal> postage) {}

    record Send(Mail mail, Set<String> recipients) implements Command<Integer> {}

    static final class Inbox {
        private final List<Mail> mails = new ArrayList<>();
    }

    private final Map<String, Inbox> inboxes =
            new TreeMap<>(Comparator.comparing(String::length).thenComparing(Comparator.reverseOrder()));

    /** No command changes an inbox through this list, so it shows later mail only if the inboxes stay shared. */
    private final List<Inbox> inboxesByAge = new ArrayList<>();

    private final Map<String, Mail> bySubject = new TreeMap<>(Comparator.reverseOrder());
    private final Set<String> subjects = new LinkedHashSet<>();

    private static List<Command<?>> commands(int round) {
        LocalDate date = LocalDate.EPOCH.plusDays(round);
        Mail news = new Mail("news " + round, Priority.LOW, date, Optional.empty());
        Mail bill = new Mail("bill " + round, Priority.HIGH, date, Optional.of(new BigDecimal("1.50")));
        Set<String> everyone = new LinkedHashSet<>(List.of("zoe", "guest-" + round, "al", "ann"));
        return List.of(new Send(news, everyone), new Send(news, Set.of()), new Send(bill, Set.of("ann")));
    }

    private Integer send(Send send) {
        if (send.recipients().isEmpty()) {
            throw new SampleService.Declined(subjects.size());
        }
        Mail mail = send.mail();
        for (String recipient : send.recipients()) {
            inboxOf(recipient).mails.add(mail);
        }
        bySubject.put(mail.subject(), mail);
        subjects.add(mail.subject());
        return subjects.size();
    }

    private Inbox inboxOf(String recipient) {
        Inbox inbox = inboxes.get(recipient);
        if (inbox == null) {
            inbox = new Inbox();
            inboxes.put(recipient, inbox);
            inboxesByAge.add(inbox);
        }
        return inbox;
    }

    private List<String> dump() {
        List<String> lines = new ArrayList<>();
        inboxes.forEach((owner, inbox) -> lines.add("inbox of " + owner + ": " + inbox.mails));
        inboxesByAge.forEach(inbox -> lines.add("inbox with " + inbox.mails.size() + " mails"));
        bySubject.forEach((subject, mail) -> lines.add(subject + ": " + mail));
        lines.add("subjects " + subjects);
        return lines;
    }
}
