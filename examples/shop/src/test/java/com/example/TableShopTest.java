package com.example;

import com.example.Shop.FindOrder;
import com.example.Shop.FindStock;
import com.example.Shop.Place;
import com.example.Shop.Restock;
import com.example.Shop.Sent;
import com.example.Shop.Unsent;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.testkit.MachineSimulation;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class TableShopTest {
    /** Fails if a member cannot apply a command's changes, or if a query has another result after a restore. */
    @Test
    void membersAgreeThroughCrashesAndPartitions() {
        MachineSimulation.of(TableShop.HANDLERS.machine(), TableShopTest::command)
                .queries(Shop.SERVICE.queryType(), TableShopTest::query)
                .seeds(3)
                .run();
    }

    private static Command<?> command(RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> new Restock("item" + random.nextInt(3), random.nextInt(1, 5));
            case 1 -> new Place("item" + random.nextInt(3), random.nextInt(1, 6), "ann@example.com");
            default -> new Sent(random.nextInt(50));
        };
    }

    private static Query<?> query(RandomGenerator random) {
        return switch (random.nextInt(3)) {
            case 0 -> new FindStock("item" + random.nextInt(3));
            case 1 -> new FindOrder(random.nextInt(50));
            default -> new Unsent();
        };
    }
}
