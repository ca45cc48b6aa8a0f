package dev.pando.sqlite.internal.query;

import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reads one page of a table for a {@link Browse} request. The <i>position</i> at which a page starts is a row's key, so
 * concurrent writes make no page skip or repeat a row. In a view, it is a row count. Runs on a query thread.
 */
final class TableRows {
    private static final String KEY_MARKER = "k";

    private final Link link;
    private final Browse request;
    private final String table;
    private final List<String> conditions = new ArrayList<>();
    private final List<Object> parameters = new ArrayList<>();

    TableRows(Link link, Browse request, String table) {
        this.link = link;
        this.request = request;
        this.table = table;
    }

    RowPage read() throws SQLException {
        List<String> primaryKey = columns("WHERE pk > 0 ORDER BY pk");
        List<String> order = uniqueOrder();
        restrictToPrefix(
                primaryKey.isEmpty()
                        ? order
                        : primaryKey.stream().map(SqlText::quote).toList());
        RowPage page = order.isEmpty() ? readByOffset() : readByKey(order);
        page.keyColumns(primaryKey.isEmpty() ? order : primaryKey); // without a primary key, the order is the row id
        return page;
    }

    private List<String> columns(String clauses) throws SQLException {
        return link.query("SELECT name FROM pragma_table_xinfo(?) " + clauses, row -> row.getString(1), table);
    }

    /** Returns the columns that identify a row. It prefers the row id, because a primary key beside one may be null. */
    private List<String> uniqueOrder() throws SQLException {
        String kind = link.query(
                        "SELECT iif(wr, 'keyed', type) FROM pragma_table_list(?)", row -> row.getString(1), table)
                .get(0);
        if (kind.equals("view")) {
            return List.of();
        }
        if (kind.equals("keyed")) { // WITHOUT ROWID; the key's collation may differ from its column's
            return link.query(
                    "SELECT name, coll FROM pragma_index_xinfo(?) WHERE key ORDER BY seqno",
                    row -> SqlText.quote(row.getString(1)) + " COLLATE " + SqlText.quote(row.getString(2)),
                    table);
        }
        List<String> taken = columns("");
        return Stream.of("rowid", "_rowid_", "oid")
                .filter(alias -> taken.stream().noneMatch(alias::equalsIgnoreCase))
                .limit(1)
                .toList();
    }

    /** Selects the rows whose key starts with the request's prefix, whose last part may be the start of a text. */
    private void restrictToPrefix(List<String> key) {
        List<String> prefix = request.prefix();
        if (prefix.size() > key.size()) {
            throw new IllegalArgumentException(
                    "The prefix has " + prefix.size() + " parts, but a key of '" + table + "' has " + key.size() + ".");
        }
        for (int i = 0; i < prefix.size(); i++) {
            String text = prefix.get(i);
            String column = key.get(i);
            boolean isNumber = text.matches("0|-?[1-9][0-9]{0,17}");
            parameters.add(text);
            parameters.add(isNumber ? (Object) Long.valueOf(text) : text); // a column without a type converts nothing
            if (i == prefix.size() - 1) {
                conditions.add("(" + column + " IN (?, ?) OR (" + column + " >= ? AND " + column + " < ? AND typeof("
                        + column + ") = 'text'))");
                parameters.add(text);
                parameters.add(text + Character.toString(Character.MAX_CODE_POINT));
            } else {
                conditions.add(column + " IN (?, ?)");
            }
        }
    }

    private PreparedStatement select(String columns, String rest) throws SQLException {
        String where = conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions);
        return link.connection.prepareStatement("SELECT " + columns + " FROM " + SqlText.quote(table) + where + rest);
    }

    private ResultSet run(PreparedStatement statement) throws SQLException {
        for (int i = 0; i < parameters.size(); i++) {
            statement.setObject(i + 1, parameters.get(i));
        }
        return statement.executeQuery();
    }

    private RowPage readByOffset() throws SQLException {
        long position = request.offset();
        if (!request.isBackward()) {
            return readByOffset(position, request.limit());
        }
        // Large rows end a page early. It must then start later, to reach the position.
        int count = (int) Math.min(position, request.limit());
        RowPage page = readByOffset(position - count, count);
        while (page.size() < count && page.hasMore()) {
            count = page.size();
            page = readByOffset(position - count, count);
        }
        return page;
    }

    private RowPage readByOffset(long offset, int count) throws SQLException {
        try (PreparedStatement statement = select("*", " LIMIT -1 OFFSET " + offset)) {
            ResultSet rows = run(statement);
            RowPage page = SqlBrowser.pageOf(rows, 0, count, request.wholeValues());
            if (page.hasMore()) {
                page.next(Long.toString(offset + page.size()));
            }
            if (offset > 0) {
                page.previous(Long.toString(offset));
            }
            return page;
        }
    }

    private RowPage readByKey(List<String> order) throws SQLException {
        String key = String.join(", ", order);
        if (!request.position().isEmpty()) {
            List<String> parts = partsOf(order.size());
            parts.forEach(part -> parameters.add(decode(part)));
            // A text is bound as its bytes, which need not be valid UTF-8.
            List<String> values = parts.stream()
                    .map(part -> part.startsWith("t") ? "? || ''" : "?")
                    .toList();
            conditions.add(
                    "(" + key + ") " + (request.isBackward() ? "<" : ">") + " (" + String.join(", ", values) + ")");
        }
        String direction = request.isBackward() ? " DESC" : "";
        try (PreparedStatement statement =
                select("*, " + key, " ORDER BY " + String.join(direction + ", ", order) + direction)) {
            ResultSet rows = run(statement);
            int columns = rows.getMetaData().getColumnCount() - order.size();
            RowPage page = new RowPage(SqlBrowser.labelsOf(rows, columns), request.limit(), request.wholeValues());
            List<String> positions = new ArrayList<>();
            boolean hasRow = rows.next();
            for (; hasRow && !page.isFull(); hasRow = rows.next()) {
                SqlBrowser.addRow(rows, columns, page);
                positions.add(positionOf(rows, columns + 1));
            }
            if (!positions.isEmpty()) {
                page.link(request, positions.get(0), positions.get(positions.size() - 1), hasRow);
            }
            return page;
        }
    }

    /** Encodes the current row's key, which starts at the column {@code first}. A letter gives each part's type. */
    private static String positionOf(ResultSet rows, int first) throws SQLException {
        List<String> parts = new ArrayList<>();
        for (int column = first; column <= rows.getMetaData().getColumnCount(); column++) {
            Object value = rows.getObject(column);
            Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
            if (value instanceof byte[] blob) {
                parts.add("b" + base64.encodeToString(blob));
            } else if (value instanceof String) {
                parts.add("t" + base64.encodeToString(Objects.requireNonNullElse(rows.getBytes(column), new byte[0])));
            } else if (value instanceof Double real) {
                parts.add("r" + Double.doubleToLongBits(real));
            } else {
                parts.add("i" + value);
            }
        }
        return KEY_MARKER + String.join(".", parts);
    }

    private List<String> partsOf(int size) {
        List<String> parts =
                List.of(request.position().substring(KEY_MARKER.length()).split("\\.", -1));
        if (!request.position().startsWith(KEY_MARKER) || parts.size() != size || parts.contains("")) {
            throw request.invalidPosition();
        }
        return parts;
    }

    private Object decode(String part) {
        String content = part.substring(1);
        try {
            return switch (part.charAt(0)) {
                case 'b', 't' -> Base64.getUrlDecoder().decode(content);
                case 'r' -> Double.longBitsToDouble(Long.parseLong(content));
                case 'i' -> Long.parseLong(content);
                default -> throw request.invalidPosition();
            };
        } catch (IllegalArgumentException e) {
            throw request.invalidPosition();
        }
    }
}
