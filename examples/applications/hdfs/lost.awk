# Reads the ids of the acknowledged edits. `last` is the id of the last edit that a new writer finds in the journal.
$1 > last { print "edit " $1 " is not in the journal"; lost = 1 }
seen[$1]++ { print "two edits have the id " $1; lost = 1 }
END { if (!lost) print NR ? "none is lost" : "none is acknowledged" }
