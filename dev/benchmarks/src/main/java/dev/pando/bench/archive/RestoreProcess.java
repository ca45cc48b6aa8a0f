package dev.pando.bench.archive;

import dev.pando.jdbc.PandoDriver;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** A process that restores Pando's archive, prints a line once the data is usable, and then checks the data. */
public final class RestoreProcess {
    private RestoreProcess() {}

    /**
     * Restores and checks a database.
     *
     * @param arguments the URL of the restored database, and its expected orders, their checksum and its payments. For
     *     an export, the archive and the file follow
     */
    public static void main(String[] arguments) throws SQLException {
        String url = arguments[0];
        Seed.Orders orders = new Seed.Orders(Long.parseLong(arguments[1]), Long.parseLong(arguments[2]));
        long payments = Long.parseLong(arguments[3]);
        boolean isExport = arguments.length > 4;
        if (isExport) {
            PandoDriver.exportArchived(arguments[4], "latest", Path.of(arguments[5]));
            System.out.println("exported");
            Seed.require(url, orders, payments);
            return;
        }
        try (Connection db = DriverManager.getConnection(url);
                Statement sql = db.createStatement();
                ResultSet row = sql.executeQuery("SELECT balance FROM accounts WHERE id = 0")) {
            row.next();
            System.out.println("queried");
            Seed.require(url, orders, payments);
        }
        PandoDriver.stop(url);
    }
}
