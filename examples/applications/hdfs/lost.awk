# Reads the ids of the acknowledged edits. `last` is the id of the last edit that a new writer finds in the journal.
BEGIN { if (last !~ /^[0-9]+$/) { print "the length of the journal is unknown"; lost = 1; exit } }
!/^[1-9][0-9]*$/ { print "`" $0 "` is not the id of an edit"; lost = 1; next }
$1 > last { print "edit " $1 " is not in the journal"; lost = 1 }
seen[$1]++ { print "two edits have the id " $1; lost = 1 }
END { if (!lost) print NR ? "none is lost" : "none is acknowledged" }
