-- Each kind of data in the table configuration gets a table of its own. None of them is part of the chain.
-- since: the sequence number of the entry from which a row applies. content: NULL for an item that was removed.

-- Each version of a watched item.
CREATE TABLE config_item (
    cluster TEXT NOT NULL,
    item TEXT NOT NULL,
    since BIGINT NOT NULL,
    content TEXT,
    PRIMARY KEY (cluster, item, since)
);

-- What confirmed runs did to the watched items. step: the order within the run.
CREATE TABLE config_change (
    cluster TEXT NOT NULL,
    since BIGINT NOT NULL,
    run TEXT NOT NULL,
    step INTEGER NOT NULL,
    kind TEXT NOT NULL,
    item TEXT NOT NULL,
    digest_before TEXT NOT NULL,
    content TEXT
);
CREATE INDEX config_change_cluster ON config_change (cluster, since);

-- The routine work that scans have accepted while they compared with an approved run.
CREATE TABLE accepted_work (
    cluster TEXT NOT NULL,
    approved_run TEXT NOT NULL,
    item TEXT NOT NULL,
    since BIGINT NOT NULL,
    content TEXT,
    PRIMARY KEY (cluster, approved_run, item)
);

-- The cluster of each host. cluster: empty if it was not recorded.
CREATE TABLE host_cluster (
    series TEXT NOT NULL,
    host TEXT NOT NULL,
    since BIGINT NOT NULL,
    cluster TEXT NOT NULL,
    PRIMARY KEY (series, host, since)
);

-- The access that runs have ended (ended = 1) or granted.
CREATE TABLE access_event (
    cluster TEXT NOT NULL,
    since BIGINT NOT NULL,
    run TEXT NOT NULL,
    step INTEGER NOT NULL,
    cause TEXT NOT NULL,
    type TEXT NOT NULL,
    name TEXT NOT NULL,
    fingerprint TEXT NOT NULL,
    node TEXT NOT NULL,
    ended INTEGER NOT NULL
);
CREATE INDEX access_event_cluster ON access_event (cluster, since);

-- The returned accesses that the approval of a run has accepted.
CREATE TABLE settled_access (
    id TEXT NOT NULL PRIMARY KEY,
    run TEXT NOT NULL
);

-- What each channel has received about each condition. version: the format of the state.
CREATE TABLE notification_state (
    series TEXT NOT NULL,
    channel TEXT NOT NULL,
    name TEXT NOT NULL,
    state TEXT NOT NULL,
    version INTEGER NOT NULL,
    at BIGINT NOT NULL,
    PRIMARY KEY (series, channel, name)
);

INSERT INTO config_item
SELECT CASE WHEN cluster LIKE 'extended %' THEN substr(cluster, 10)
            WHEN cluster LIKE 'sshd %' THEN substr(cluster, 6)
            WHEN cluster LIKE 'certificate %' THEN substr(cluster, 13)
            ELSE cluster END,
    item, since, CASE WHEN present = 1 THEN content END
FROM configuration
WHERE cluster NOT LIKE 'changes %' AND cluster NOT LIKE 'hosts %' AND cluster NOT LIKE 'access %' AND cluster <> 'settled'
ON CONFLICT DO NOTHING;

INSERT INTO host_cluster
SELECT substr(cluster, 7), item, since, content FROM configuration WHERE cluster LIKE 'hosts %';

INSERT INTO settled_access
SELECT item, max(content) FROM configuration WHERE cluster = 'settled' GROUP BY item;

INSERT INTO notification_state
SELECT series, channel, name, digest, 2, at FROM remembered WHERE name <> 'checks-version';

DROP TABLE configuration;
DROP TABLE remembered;
DROP TABLE visit;
