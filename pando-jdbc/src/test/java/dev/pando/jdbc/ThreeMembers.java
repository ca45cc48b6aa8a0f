package dev.pando.jdbc;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.EmbeddedMember;
import dev.pando.sqlite.internal.connection.Extensions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.IntFunction;

/** Runs a cluster in this JVM. Each member has its own URL. */
final class ThreeMembers implements AutoCloseable {
    final List<String> urls = new ArrayList<>();
    final List<Gate> gates = List.of(new Gate("0"), new Gate("1"), new Gate("2"));
    final List<Preparations> preparations = new ArrayList<>();

    ThreeMembers(Path dir, String lease) throws SQLException {
        this(dir, lease, _ -> Extensions.NONE);
    }

    /** @param extensions returns the SQL functions of a member, given its position */
    ThreeMembers(Path dir, String lease, IntFunction<Extensions> extensions) throws SQLException {
        for (int i = 0; i < 3; i++) {
            preparations.add(new Preparations(extensions.apply(i)));
            String role = i == 0 ? "found=true" : "join=" + memberAt(0).self().address();
            urls.add("jdbc:pando:" + dir.resolve("member" + i)
                    + "?listen=127.0.0.1:0&election-timeout=2s&busy_timeout=60000&lease=" + lease + "&" + role);
            start(i);
        }
    }

    void start(int index) {
        String url = urls.get(index);
        PandoDriver.start(url, gates.get(index).register(preparations.get(index).optionsFor(url, Raft.options())));
    }

    Connection connect(int index) throws SQLException {
        return DriverManager.getConnection(urls.get(index));
    }

    Connection connect(int index, long busyTimeoutMs) throws SQLException {
        return DriverManager.getConnection(
                urls.get(index).replace("busy_timeout=60000", "busy_timeout=" + busyTimeoutMs));
    }

    Member memberAt(int index) {
        return EmbeddedMember.of(DriverUrl.parse(urls.get(index), new Properties()))
                .member();
    }

    @Override
    public void close() {
        gates.forEach(Gate::open);
        preparations.forEach(Preparations::release);
        urls.forEach(PandoDriver::stop);
    }
}
