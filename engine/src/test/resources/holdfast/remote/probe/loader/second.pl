# requires: files ./first
print "second ";
