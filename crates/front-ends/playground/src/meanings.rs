//! The help texts for the playground's settings that a model does not describe itself, such as the settings of faults and of time.

/// The end of a key, and its meaning. The first entry that matches is used.
const MEANINGS: &[(&str, &str)] = &[
    (
        ".pauses",
        "How a client can pause without noticing, as in a garbage collection: none, any, or {count=1,length=\"8s\"}",
    ),
    (
        ".pauses.count",
        "The largest number of pauses in one execution, or any",
    ),
    (
        ".pauses.length",
        "The longest time for which a client can pause without noticing, or any",
    ),
    (
        ".pauses.gap",
        "The shortest time between two pauses of one client",
    ),
    (".pauses.of", "The clients that can pause"),
    (
        ".crash",
        "How often a machine can go down. It can come back at any later time, or never",
    ),
    (
        ".restart",
        "How often a machine can restart immediately, and lose what it has in memory",
    ),
    (
        ".delay",
        "The shortest and the longest time that a request or a response takes",
    ),
    (
        ".under-way",
        "The largest number of messages in flight on one connection",
    ),
    (
        ".reorder",
        "Whether a delayed request can overtake another request",
    ),
    (".loss", "How many requests can be lost"),
    (
        ".lost-answers",
        "How many responses can be lost after the server has executed the request",
    ),
    (".duplicates", "How many requests can be delivered twice"),
    (".partition", "How often the network can split in two"),
    (".partition.times", "How often the network can split in two"),
    (
        ".partition.between",
        "The services and clients that a network partition can separate",
    ),
    (
        ".partition.length",
        "The longest time that a network partition lasts",
    ),
    (".offset", "How far the clocks can be apart"),
    (
        ".rate",
        "The speeds at which a clock can run, where 1 is true time",
    ),
    (
        ".drift",
        "How much faster or slower than true time a clock can run",
    ),
    (".jump.ahead", "The largest forward jump of a clock"),
    (".jump.back", "The largest backward jump of a clock"),
    (".jump.times", "How often a clock can jump"),
    (
        "time.step",
        "The longest time that a running client takes for its next step",
    ),
    (
        "client.count",
        "The number of clients that compete for the lock",
    ),
    (".servers", "The number of servers"),
    ("lock.ttl", "The time after which a lease expires"),
    (
        "lock.token",
        "How the lock servers number their grants. The number is the fencing token",
    ),
    (
        "lock.expiry",
        "How a lease ends if nobody releases it: by the server's clock, or never",
    ),
    (
        "lock.reach",
        "Which lock servers an attempt reaches: all, or any subset",
    ),
    (
        "lock.durable",
        "Whether a lock server keeps its lease and its counter when it restarts",
    ),
    (
        "resource.fencing",
        "What the resource checks before it accepts a write, such as a fencing token (on, reads) or a version (cas)",
    ),
];

/// Returns the help text for a key. It is empty for a parameter that the model declares.
pub(crate) fn of(key: &str) -> &'static str {
    match MEANINGS.iter().find(|(end, _)| key.ends_with(end)) {
        Some((_, meaning)) => meaning,
        None if key.starts_with("adversary.") => {
            "How often this fault, which the model declares, can happen"
        }
        None => "",
    }
}
