-- What shards found, until all of a run are there and it becomes an entry; shard 0: which host belongs to which. No part of the chain.
CREATE TABLE part (
    series TEXT NOT NULL,
    round TEXT NOT NULL,
    shards INTEGER NOT NULL,
    shard INTEGER NOT NULL,
    at BIGINT NOT NULL,
    body BYTEA NOT NULL,
    PRIMARY KEY (series, round, shards, shard)
);
