--liquibase formatted sql

--changeset pando:1
CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT);

--changeset pando:2
INSERT INTO notes (text) VALUES ('first');
