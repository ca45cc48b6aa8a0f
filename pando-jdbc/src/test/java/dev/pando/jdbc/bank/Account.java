package dev.pando.jdbc.bank;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

/** Has no version, so only the database's isolation prevents a lost update. */
@Entity
class Account {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Integer id;

    String owner;
    int cents;

    Account() {}

    Account(String owner) {
        this.owner = owner;
    }
}
