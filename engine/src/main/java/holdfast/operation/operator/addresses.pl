# requires: sections own-addresses
# Prints the node's addresses, and both ends of this SSH connection.
section("own", join "\n", own_addresses());
section("connection", $ENV{SSH_CONNECTION});
