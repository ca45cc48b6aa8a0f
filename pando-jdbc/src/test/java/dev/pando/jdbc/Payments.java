package dev.pando.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** The JDBC guide's example of a safe retry after an unknown outcome. {@link UnknownOutcomeTest} compares the two. */
public final class Payments {
    private Payments() {}

    public static void pay(Connection db, String paymentId, long cents) throws SQLException {
        db.setAutoCommit(false);
        try (PreparedStatement record = db.prepareStatement("INSERT INTO payments VALUES (?) ON CONFLICT DO NOTHING");
                PreparedStatement charge = db.prepareStatement("UPDATE account SET cents = cents - ?")) {
            record.setString(1, paymentId); // the table's primary key
            boolean isNew = record.executeUpdate() == 1;
            if (isNew) {
                charge.setLong(1, cents);
                charge.executeUpdate();
            }
            db.commit();
        } catch (SQLException e) {
            db.rollback(); // otherwise a later commit would store the id without the charge
            throw e;
        }
    }
}
