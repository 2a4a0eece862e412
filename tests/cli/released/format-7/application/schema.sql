CREATE TABLE accounts (balance int);
CREATE TABLE charges (id int PRIMARY KEY, amount int, billed bool DEFAULT false);
CREATE TABLE ledger (id serial, charge int, amount int, at timestamptz DEFAULT now());
INSERT INTO accounts VALUES (100);
INSERT INTO charges VALUES (1, 10), (2, 20);

-- For the versions `fence` and `history`.
CREATE TABLE fence AS SELECT 0 AS token;
CREATE TABLE runs (pending int);
