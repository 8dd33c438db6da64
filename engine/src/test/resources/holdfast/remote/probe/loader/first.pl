# requires: sections
print "first ";
