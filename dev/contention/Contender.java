package dev.pando.contention;

import dev.pando.recipes.FencedLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * The Spring application that contends with shell scripts for one lock in {@code dev/contention/run}. It takes the lock
 * repeatedly until the file {@code stop} exists. It logs the beginning and end of each turn in the file {@code turns},
 * in which the script then looks for overlaps.
 */
@EnableAutoConfiguration
public class Contender {
    public static void main(String[] args) throws IOException, InterruptedException {
        try (ConfigurableApplicationContext context = SpringApplication.run(Contender.class, args)) {
            FencedLock lock = (FencedLock) context.getBean(LockRegistry.class).obtain("turns");
            while (!Files.exists(Path.of("stop"))) {
                lock.lock();
                try {
                    record("begin", lock.token());
                    Thread.sleep(500);
                    record("end", lock.token());
                } finally {
                    lock.unlock();
                }
            }
        }
    }

    private static void record(String event, long token) throws IOException {
        Files.writeString(Path.of("turns"), event + " " + token + " spring\n", StandardOpenOption.APPEND);
    }
}
