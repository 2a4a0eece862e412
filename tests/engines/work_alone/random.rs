//! Random clients that call `work-on-storage`, with sound and broken locks.

use fencepost_test_support::rng::Rng;

/// Something that the work alone does not have, so that its proof may not cover the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Departure {
    /// The client replaces the version that it has read by the newest that any client has read.
    AssignsLoaded,
    /// The clients share that version through their node, and their own code does not name it.
    SharesLoaded,
    /// The client reads and writes the store itself.
    OwnCalls,
    /// A client of another type does so.
    OtherWriter,
    /// The client writes data in another service.
    OtherData,
    /// The client has an effect of its own.
    OwnEffect,
    /// The rule trusts the lock's token, or there is no rule.
    OtherRule,
    /// The store names a safe rule, but that is also the name of a parameter whose value is `off`.
    RuleFromParameter,
    /// Messages to the store can be lost, late or repeated.
    UnreliableStore,
    /// A second thread of the only client does the work too.
    TwoThreads,
    /// The client assigns a variable that only the work on an unreliable store has.
    AssignsJob,
}

impl Departure {
    pub(super) const ALL: [Departure; 11] = [
        Departure::AssignsLoaded,
        Departure::SharesLoaded,
        Departure::OwnCalls,
        Departure::OtherWriter,
        Departure::OtherData,
        Departure::OwnEffect,
        Departure::OtherRule,
        Departure::RuleFromParameter,
        Departure::UnreliableStore,
        Departure::TwoThreads,
        Departure::AssignsJob,
    ];

    /// Whether some lock is known to let it violate a property. The rules of the library survive the others.
    pub(super) fn can_harm(self) -> bool {
        !matches!(
            self,
            Departure::UnreliableStore | Departure::TwoThreads | Departure::AssignsJob
        )
    }
}

const CONDITIONAL_WRITES: [(&str, &str); 3] =
    [("sql", "cas"), ("sql", "issued"), ("s3", "if-match")];
const IDEMPOTENT_CALLS: (&str, &str) = ("api", "idempotency-key");

const OWN_CALLS: &str = "look: seen = store.read\nput: store.write(seen)";

/// The storage and its rule.
fn store(rng: &mut Rng, departure: Option<Departure>) -> (&'static str, &'static str) {
    match departure {
        Some(Departure::OwnEffect) => IDEMPOTENT_CALLS,
        Some(Departure::OtherRule) => rng.one(&[
            ("sql", "on"),
            ("sql", "reads"),
            ("s3", "off"),
            ("api", "off"),
        ]),
        None | Some(Departure::UnreliableStore | Departure::TwoThreads) if rng.once_in(3) => {
            IDEMPOTENT_CALLS
        }
        _ => rng.one(&CONDITIONAL_WRITES),
    }
}

/// Most of these locks can have two holders.
fn lock(rng: &mut Rng) -> String {
    let grant = rng.one(&[
        "owner = caller",
        "owner = caller for 2",
        "refuse unless owner is nobody\n  owner = caller",
        "refuse unless owner is nobody\n  owner = caller for 1",
        "refuse unless owner is nobody\n  owner = caller for 2",
    ]);
    let release = rng.one(&["owner = nobody", "if owner is caller\n    owner = nobody"]);
    format!(
        "[service.lock]
code = '''
state
  owner: grant
  last: counter
operation acquire
  {grant}
  raise last
  return last
operation release
  {release}
'''"
    )
}

/// What a client does between its read and its write.
fn compute(rng: &mut Rng) -> &'static str {
    rng.one(&[
        "wait 1..3",
        "wait 2\neither\n  succeeds = no\nor\n  succeeds = yes",
        "early: drop\nlock.release\nwait 1..3",
        "early: drop\nlock.release\nagain: want\nretry lock.acquire\nhold",
        "wait 2\nif not succeeds\n  succeeds = yes",
    ])
}

fn faults(rng: &mut Rng, departure: Option<Departure>) -> String {
    let of_clients = rng.one(&[
        "",
        "adversary.pauses = { count = 1, length = 'any' }",
        "adversary.worker.restart = 1",
        "adversary.worker.crash = 1",
    ]);
    let of_network = if departure == Some(Departure::UnreliableStore) {
        rng.one(&[
            "network.store.lost-answers = 1",
            "network.store.loss = 1",
            "network.store = { delay = 1, duplicates = 1 }",
            "network.store.delay = [1, 2]",
        ])
    } else {
        rng.one(&["", "", "network.lock.loss = 1", "network.store.delay = 1"])
    };
    format!("{of_clients}\n{of_network}")
}

fn indented(code: &str, depth: usize) -> String {
    code.replace('\n', &format!("\n{}", "  ".repeat(depth)))
}

/// The text of a model file.
pub(super) fn text(seed: u64, departure: Option<Departure>) -> String {
    let mut rng = Rng::new(seed);
    let (storage, rule) = store(&mut rng, departure);
    let (lock, faults) = (lock(&mut rng), faults(&mut rng, departure));
    let mut compute = compute(&mut rng).to_owned();
    let mut after = rng.one(&[
        "",
        "",
        "if not succeeds\n  continue",
        "either\n  stop\nor\n  wait 1",
    ]);
    let (mut copies, mut thread, mut tables) = (2, "", String::new());
    let on_host = |variable| {
        format!("on = 'host'\n[node.host]\ncode = '''\nstate\n  {variable}: counter\n'''")
    };
    match departure {
        Some(Departure::AssignsLoaded) => {
            compute = format!("newest = loaded\n{compute}\nswap: loaded = newest");
            tables = on_host("newest");
        }
        Some(Departure::SharesLoaded) => tables = on_host("loaded"),
        Some(Departure::OwnCalls) => (after, tables) = (OWN_CALLS, on_host("seen")),
        Some(Departure::OtherWriter) => {
            tables = format!(
                "[client.admin]\ncopies = 2\ncode = '''\nwait any\n{OWN_CALLS}\n'''\n{}",
                on_host("seen")
            );
        }
        Some(Departure::OtherData) => {
            compute = format!("look: cache.get\n{compute}\nput: cache.put");
            tables = "[service.cache]\ncode = '''\nstate\n  entry: data\n\
                operation get\n  read entry\noperation put\n  write entry\n'''"
                .to_owned();
        }
        Some(Departure::RuleFromParameter) => {
            tables = format!("[parameter.{rule}]\nvalue = 'off'\none-of = ['off', '{rule}']");
        }
        Some(Departure::OwnEffect) => after = "mail: effect mail",
        Some(Departure::TwoThreads) => {
            (copies, thread) = (
                1,
                "thread helper, background\n  wait any\n  work-on-storage",
            );
        }
        Some(Departure::AssignsJob) => {
            let name = rng.one(&["job-id", "last-job"]);
            compute += &format!("\n{name} = fresh id\nsucceeds = {name} is not none");
        }
        Some(Departure::OtherRule | Departure::UnreliableStore) | None => {}
    }
    // Each use of a token multiplies the states.
    let (take, work) = if matches!(rule, "on" | "reads") {
        (
            "token = lock.acquire\n    hold with token",
            "work-on-storage(token)",
        )
    } else {
        ("lock.acquire\n    hold", "work-on-storage")
    };
    let (compute, after) = (indented(&compute, 1), indented(after, 2));
    format!(
        "name = 'random-work'
parameter.storage-timeout = 3
service.store = {{ use = 'library/{storage}', fencing = '{rule}' }}
{faults}
[storage]
{lock}
[client.worker]
copies = {copies}
code = '''
thread main
  loop
    wait any
    acquire: want
    retry {take}
    {work}
    release: drop
    lock.release
    {after}
{thread}
procedure compute
  {compute}
'''
{tables}
"
    )
}
