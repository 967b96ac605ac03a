package org.quorate.examples.billing;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** A database that accepts invoices only with the highest fencing token that it has seen. */
final class Ledger implements AutoCloseable {
    private final Connection database;

    Ledger(Path file) throws SQLException {
        database = DriverManager.getConnection("jdbc:sqlite:" + file);
        update("CREATE TABLE IF NOT EXISTS fence AS SELECT 0 AS token");
        update("CREATE TABLE IF NOT EXISTS invoices (customer TEXT)");
    }

    /** Shuts out all earlier holders. Call this before reading, so that they cannot change what was read. */
    void fence(long token) throws SQLException {
        update("UPDATE fence SET token = max(token, ?)", token);
    }

    boolean isBilled(String customer) throws SQLException {
        try (PreparedStatement query = database.prepareStatement("SELECT 1 FROM invoices WHERE customer = ?")) {
            query.setString(1, customer);
            try (ResultSet rows = query.executeQuery()) {
                return rows.next();
            }
        }
    }

    /** Checks the token and writes the invoice in one statement, which is atomic in SQLite. */
    void bill(String customer, long token) throws SQLException {
        if (update("INSERT INTO invoices SELECT ? FROM fence WHERE token = ?", customer, token) == 0)
            throw new SQLException("the token " + token + " is too old; another instance has taken over");
    }

    private int update(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
            return statement.executeUpdate();
        }
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }
}
