# requires: sections ./host-setup
# Ends the output of host-setup.pl, for a probe that does not continue with startup.pl.
section("finished");
