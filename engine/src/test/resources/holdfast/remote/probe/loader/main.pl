# requires: ./second ./first sections
print "main";
