# requires: sections ./effective
# Ends the output of effective.pl, for a probe that does not continue with keys.pl.
section("finished");
