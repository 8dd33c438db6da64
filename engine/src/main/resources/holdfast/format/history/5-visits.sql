-- All that machines answered last, packed, so that they need not send the same again. No part of the chain.
CREATE TABLE visit (
    machine TEXT NOT NULL PRIMARY KEY,
    at BIGINT NOT NULL,
    answers BYTEA NOT NULL
);
