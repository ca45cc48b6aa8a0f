package dev.pando.bench.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;

/**
 * Runs each line of its input as a statement on the JDBC URL in its argument, and responds with one line. Exits when
 * the input ends.
 */
public final class StatementProcess {
    private StatementProcess() {}

    public static void main(String[] args) throws Exception {
        try (Connection db = DriverManager.getConnection(args[0]);
                Statement statement = db.createStatement()) {
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            System.out.println("ready");
            for (String sql = requests.readLine(); sql != null; sql = requests.readLine()) {
                statement.execute(sql);
                System.out.println("done");
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
