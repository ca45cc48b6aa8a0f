package dev.pando.jdbc.bank;

import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;

interface Accounts extends JpaRepository<Account, Integer> {
    Optional<Account> findByOwner(String owner);
}
