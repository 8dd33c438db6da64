-- What machines answered, so that later scans need not ask for it again. No part of the chain.
CREATE TABLE answer (
    machine TEXT NOT NULL,
    probe TEXT NOT NULL,
    question TEXT NOT NULL,
    at BIGINT NOT NULL,
    text TEXT NOT NULL,
    PRIMARY KEY (machine, probe)
) /*sqlite WITHOUT ROWID */;
