package com.example;

import com.example.Shop.FindOrder;
import com.example.Shop.FindStock;
import com.example.Shop.ListOrders;
import com.example.Shop.Place;
import com.example.Shop.Remind;
import com.example.Shop.Restock;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.testkit.MachineSimulation;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class TableShopTest {
    /** Fails if a member cannot apply a command's changes, or if a query has another result after a restore. */
    @Test
    void membersAgreeThroughCrashesAndPartitions() {
        MachineSimulation.of(
                        TableShop.HANDLERS
                                .onOutbox(Shop.EMAILS, (id, email) -> {})
                                .machine(),
                        TableShopTest::command)
                .queries(Shop.SERVICE.queryType(), TableShopTest::query)
                .seeds(3)
                .run();
    }

    private static Command<?> command(RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> new Restock("item" + random.nextInt(3), random.nextInt(1, 5));
            case 1 -> new Place("item" + random.nextInt(3), random.nextInt(1, 6), "ann@example.com");
            default -> new Remind("ann@example.com");
        };
    }

    private static Query<?> query(RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> new FindStock("item" + random.nextInt(3));
            case 1 -> new FindOrder(random.nextInt(50));
            default -> new ListOrders("ann@example.com", Optional.empty());
        };
    }
}
