-- Each version of a configuration item, from the entry with this sequence number on. Not part of the chain.
CREATE TABLE configuration (
    cluster TEXT NOT NULL,
    item TEXT NOT NULL,
    since BIGINT NOT NULL,
    present INTEGER NOT NULL,
    content TEXT NOT NULL,
    PRIMARY KEY (cluster, item, since)
);
