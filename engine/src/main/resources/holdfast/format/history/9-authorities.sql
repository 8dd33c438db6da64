-- Each CA certificate that a host has had, with the key that it certifies. Not part of the chain, and never pruned.
-- cluster: the SHA-256 of the certificate, a space, and the name of the cluster. ca_key: NULL if it was not recorded.
CREATE TABLE host_authority (
    series TEXT NOT NULL,
    host TEXT NOT NULL,
    cluster TEXT NOT NULL,
    ca_key TEXT,
    PRIMARY KEY (series, host, cluster)
);

INSERT INTO host_authority (series, host, cluster)
SELECT DISTINCT series, host, cluster FROM host_cluster WHERE cluster <> '' AND cluster NOT LIKE 'unidentified-%';
