-- Who used a cluster's API, from the first to the last day (counted from 1970). An empty address: from when to when scans found
-- the account in the cluster's files. An empty name: the days that the members' logs have told of. No part of the chain.
CREATE TABLE api_use (
    cluster TEXT NOT NULL,
    name TEXT NOT NULL,
    address TEXT NOT NULL,
    first_day BIGINT NOT NULL,
    last_day BIGINT NOT NULL,
    PRIMARY KEY (cluster, name, address)
) /*sqlite WITHOUT ROWID */;
