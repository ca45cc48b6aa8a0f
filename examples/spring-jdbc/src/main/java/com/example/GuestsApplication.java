package com.example;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** A guest book on plain JDBC. Its data source's URL alone decides whether an instance is a member or a client. */
@SpringBootApplication
@RestController
public class GuestsApplication {
    private final JdbcClient jdbc;

    GuestsApplication(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    public static void main(String[] args) {
        SpringApplication.run(GuestsApplication.class, args);
    }

    @PutMapping("/guests/{name}")
    void sign(@PathVariable String name) {
        jdbc.sql("INSERT OR IGNORE INTO guests VALUES (?)").param(name).update();
    }

    @GetMapping("/guests")
    List<String> names() {
        return jdbc.sql("SELECT name FROM guests ORDER BY name")
                .query(String.class)
                .list();
    }
}
