CREATE TABLE notes (id INTEGER PRIMARY KEY AUTOINCREMENT, body, owner REFERENCES owners);
CREATE TABLE sqlite_sequence(name,seq);
CREATE TABLE owners (id INTEGER PRIMARY KEY);
CREATE INDEX by_body ON notes (body);
CREATE VIRTUAL TABLE search USING fts5(body, content='notes', tokenize='porter')
/* search(body) */;
CREATE TABLE IF NOT EXISTS 'search_data'(id INTEGER PRIMARY KEY, block BLOB);
CREATE TABLE IF NOT EXISTS 'search_idx'(segid, term, pgno, PRIMARY KEY(segid, term)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS 'search_docsize'(id INTEGER PRIMARY KEY, sz BLOB);
CREATE TABLE IF NOT EXISTS 'search_config'(k PRIMARY KEY, v) WITHOUT ROWID;
CREATE VIRTUAL TABLE old USING fts4(body)
/* old(body) */;
CREATE TABLE IF NOT EXISTS 'old_content'(docid INTEGER PRIMARY KEY, 'c0body');
CREATE TABLE IF NOT EXISTS 'old_segments'(blockid INTEGER PRIMARY KEY, block BLOB);
CREATE TABLE IF NOT EXISTS 'old_segdir'(level INTEGER,idx INTEGER,start_block INTEGER,leaves_end_block INTEGER,end_block INTEGER,root BLOB,PRIMARY KEY(level, idx));
CREATE TABLE IF NOT EXISTS 'old_docsize'(docid INTEGER PRIMARY KEY, size BLOB);
CREATE TABLE IF NOT EXISTS 'old_stat'(id INTEGER PRIMARY KEY, value BLOB);
CREATE VIRTUAL TABLE boxes USING rtree(id, low, high)
/* boxes(id,low,high) */;
CREATE TABLE IF NOT EXISTS "boxes_rowid"(rowid INTEGER PRIMARY KEY,nodeno);
CREATE TABLE IF NOT EXISTS "boxes_node"(nodeno INTEGER PRIMARY KEY,data);
CREATE TABLE IF NOT EXISTS "boxes_parent"(nodeno INTEGER PRIMARY KEY,parentnode);
CREATE TRIGGER added AFTER INSERT ON notes BEGIN INSERT INTO search (rowid, body) VALUES (new.id, new.body); INSERT INTO old VALUES (new.body); INSERT INTO boxes VALUES (new.id, 1, 2); END;
CREATE TABLE sqlite_stat1(tbl,idx,stat);
