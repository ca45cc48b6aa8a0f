PRAGMA foreign_keys = OFF;
CREATE TABLE doubled (id INTEGER PRIMARY KEY, owner TEXT NOT NULL UNIQUE, cents INTEGER NOT NULL);
INSERT INTO doubled SELECT id, owner, 2 * cents FROM account;
DROP TABLE account;
ALTER TABLE doubled RENAME TO account;
PRAGMA foreign_keys = ON;
