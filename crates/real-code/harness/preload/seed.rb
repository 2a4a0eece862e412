# Makes `rand` repeatable in a Ruby worker: its own seed includes the process id. Also turns off output buffering.
srand(Integer(ENV.fetch("FENCEPOST_SEED")))
$stdout.sync = true
