package com.example;

import com.example.Shop.Email;
import com.example.Shop.Sent;
import com.example.Shop.Unsent;
import dev.pando.Member;
import dev.pando.service.ServiceClient;
import java.util.function.Consumer;

/** Sends the shop's emails. If the leader crashes just after it has sent one, the next leader sends that one again. */
public final class Outbox {
    private Outbox() {}

    /** Sends emails whenever this member leads. If the mailer throws, Pando restarts the task after a back-off. */
    public static void deliver(Member member, Consumer<Email> mailer) {
        ServiceClient shop = Shop.SERVICE.of(member);
        member.whileLeader("outbox", term -> {
            while (true) {
                for (Email email : shop.await(new Unsent(), emails -> !emails.isEmpty())) {
                    mailer.accept(email);
                    shop.submit(new Sent(email.id()));
                }
            }
        });
    }
}
