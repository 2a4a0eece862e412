//! Code that tests the analyses of the front end, which all engines and the oracle share.
//!
//! A fragment's variable has many reads and a declared type, so an analysis can miss any one read, or fail to infer
//! a type, without effect. Each variable here has a single read. In all code, `$` stands for its name and `@` for a
//! new label.

/// A value that is assigned in one step and read by one operand of a later step.
#[derive(Clone, Copy)]
pub(super) struct SingleUse {
    /// The type with which a client can declare the variable. It is always a local if this is empty.
    pub(super) ty: &'static str,
    /// Assigns a value other than the initial one.
    pub(super) definition: &'static str,
    /// Reads it, with an effect that depends on the value.
    pub(super) usage: &'static str,
    /// Declarations that this needs in the service `store`.
    pub(super) store: &'static str,
}

const fn single_use(
    value: [&'static str; 2],
    usage: &'static str,
    store: &'static str,
) -> SingleUse {
    SingleUse {
        ty: value[0],
        definition: value[1],
        usage,
        store,
    }
}

const FLAG: [&str; 2] = ["yes/no", "$ = yes"];
/// The first assignment widens the type of a local.
const NUMBER: [&str; 2] = ["1..2", "$ = 1\n$ = 2"];
const TIMER: [&str; 2] = ["timer", "start $ for 4"];
const ME: [&str; 2] = ["client", "$ = me"];
const CALLER: [&str; 2] = ["", "$ = caller"];
const SNAPSHOT: [&str; 2] = ["copy of store.value", "@$ = store.look"];
const QUEUE: [&str; 2] = ["queue of 1..2 at most 1", "if $ is empty\n  push 2 to $"];

const NOTE: &str =
    "state\n  noted: 0..2\noperation note(n: 0..2)\n  refuse if n is noted\n  noted = n";

/// For a thread. The last lines make the result visible.
pub(super) const IN_THREAD: &[SingleUse] = &[
    single_use(FLAG, "if $\n  effect pay", ""),
    single_use(NUMBER, "@store.note($)", NOTE),
    single_use(TIMER, "hold lock.owner while $", ""),
    single_use(NUMBER, "wait $..2", ""),
    single_use(SNAPSHOT, "serve $", ""),
    single_use(FLAG, "wait until $", ""),
    single_use(NUMBER, "send store.note($)", NOTE),
    single_use(["id", "$ = fresh id"], "effect send-mail for $", ""),
    single_use(
        ["server of lock", "$ = any server of lock"],
        "@lock.second at $",
        "",
    ),
    single_use(NUMBER, "$-copy = $\nif $-copy is 2\n  effect pay", ""),
    single_use(NUMBER, "wait 1..$", ""),
    single_use(TIMER, "if $ is running\n  effect pay", ""),
    single_use(
        NUMBER,
        "start $-timer for $\nwait until $-timer is over",
        "",
    ),
    single_use(NUMBER, "await lost within $", ""),
    single_use(NUMBER, "@store.read within $", ""),
    single_use(FLAG, "@lock.second to those where $ from any", ""),
    single_use(
        ME,
        "$-table[$] = not $-table[me]\nif $-table[me]\n  effect pay",
        "",
    ),
    single_use(TIMER, "if left of $ > 1\n  effect pay", ""),
    single_use(NUMBER, "push $ to $-set\nif 2 in $-set\n  effect pay", ""),
    single_use(
        NUMBER,
        "push 2 to $-set\nremove $ from $-set\nif 2 in $-set\n  effect pay",
        "",
    ),
    single_use(QUEUE, "if first of $ is 2\n  effect pay", ""),
    single_use(
        NUMBER,
        "$-found = any n in 0..2 where n is $\nif $-found is 2\n  effect pay",
        "",
    ),
    single_use(ME, "hold lock.owner while $-timers[$]", ""),
    single_use(
        ["counter", "@retry $ = store.serial"],
        "hold lock.owner with $",
        "state\n  serials: counter\noperation serial\n  raise serials\n  return serials",
    ),
];

/// For an operation of the lock.
pub(super) const IN_OPERATION: &[SingleUse] = &[
    single_use(CALLER, "owner = $ for 2", ""),
    single_use(NUMBER, "owner = caller for $", ""),
    single_use(NUMBER, "owner = caller for 2 promised $", ""),
    single_use(CALLER, "notify $ of lost", ""),
    single_use(NUMBER, "notify caller of counted $", ""),
    single_use(NUMBER, "return $", ""),
    single_use(NUMBER, "send store.note($)", NOTE),
    single_use(FLAG, "refuse if $", ""),
    single_use(NUMBER, "$-grants[$] = caller for 2", ""),
    single_use(
        NUMBER,
        "$-grants[2] = caller for 2\n$-grants[$] = nobody",
        "",
    ),
    single_use(NUMBER, "$-grants[2] = caller for 2\nrevoke $-grants[$]", ""),
    single_use(
        NUMBER,
        "raise $-counters[$]\nrefuse if $-counters[1] < $-counters[2]",
        "",
    ),
    single_use(NUMBER, "write $-data[$] blind", ""),
];

/// The variables beside `$` that the code above can mention.
pub(super) const HELPERS: [&str; 7] = [
    "$-timer: timer",
    "$-timers: timer per client",
    "$-table: yes/no per client",
    "$-set: set of 1..2 at most 2",
    "$-grants: grant per 1..2",
    "$-counters: counter per 1..2",
    "$-data: data per 1..2 guarded by lock.owner",
];

/// Ways to leave `$` at `none`, with `VALUE` as its only source of a type. The parameter `tracing` is false. A line
/// with a comment needs no instruction.
pub(super) const UNREACHABLE_DEFINITIONS: [&str; 3] = [
    "$ = none\nif tracing # unreachable\n  $ = VALUE # unreachable",
    "if not tracing # unreachable\n  $ = none\nelse\n  $ = VALUE # unreachable",
    "$ = VALUE if tracing else none",
];

/// Values of `VALUE`, each with a statement that uses `$`. Timed models reject most of them in reachable code.
pub(super) const UNREACHABLE_IN_THREAD: &[(&str, &str)] = &[
    ("now", "@store.stamp($)"),
    ("now + 1", "send store.stamp($)"),
    ("now", "if $ is none # constant\n  effect pay"),
    ("now", "$-copy = $\n@store.stamp($-copy)"),
    ("left of $-timer", "if $ is none # constant\n  effect pay"),
    ("now", "wait until $ is none"),
    ("fresh id", "effect send-mail for $"),
];

/// Values for an operation of the lock, each with a statement that uses `$`.
pub(super) const UNREACHABLE_IN_OPERATION: &[(&str, &str)] = &[
    ("now", "send store.stamp($)"),
    ("left of owner", "refuse unless $ is none # constant"),
    ("now + 1", "notify caller of stamped $"),
    ("now", "return $"),
    ("caller", "owner = $ for 2"),
];

/// The declaration of `store.stamp`.
pub(super) const STAMP: &str = "state\n  stamped: instant\noperation stamp(at-time: instant)\n  stamped = at-time\n  write value blind\n\
     operation age\n  return stamped";
