//! Generates nearly correct read-write locks, semaphores, lock tables and locks without a grant.

use crate::rng::Rng;

/// A valid model file. Consecutive seeds cycle through the four kinds.
pub fn text(seed: u64) -> String {
    let rng = &mut Rng::new(seed);
    let (service, round, copies) = match seed % 4 {
        0 => read_write(rng),
        1 => semaphore(rng),
        2 => table(rng),
        _ => register(rng),
    };
    let servers = rng.one(&[1, 1, 1, 2]);
    let block = rng.one(&["state", "state", "volatile state", "shared"]);
    let lease = rng.one(&["", "", " for 2", " for 3", " for 3 promised 2"]);
    let work = rng.one(&[
        "wait 1",
        "wait 1",
        "wait any",
        "either\n  wait 1\nor\n  stop",
    ]);
    let faults = rng.one(&[
        "",
        "",
        "",
        "pace = 'any'",
        "[adversary]\npauses = { count = 1, length = 'any' }",
        "[adversary]\nworker.crash = 1",
        "[adversary]\nlock.restart = 1",
        "[network.lock]\nlost-answers = 1",
        "[network.lock]\ndelay = 1",
        "[network.lock]\ndelay = 1\nduplicates = 1",
    ]);
    let state = if round.contains("valid") {
        "state\n  valid: timer per 1..2\n"
    } else {
        ""
    };
    let is_polling_fair = rng.once_in(2);
    let mark = match seed % 4 {
        0 => "indefinitely lock.readers, lock.writer",
        2 => "indefinitely lock.slot[i]",
        _ => "indefinitely",
    };
    let work = match rng.below(6) {
        0..=2 => work.to_owned(),
        3 => format!(
            "either\n  {}\nor\n  loop {mark}\n    wait 1",
            work.replace('\n', "\n  ")
        ),
        _ => format!("wait any {mark}"),
    };
    format!(
        "name = 'random'\nfair-polling = {is_polling_fair}\n\
         [service.lock]\nservers = {servers}\nquorum = 'majority'\ncode = \"\"\"\n{block}\n{}\n\"\"\"\n\
         [client.worker]\ncopies = {copies}\ncode = \"\"\"\n{state}loop\n  wait any\n  {}\n\"\"\"\n{faults}\n",
        service.replace(" LEASE", lease),
        round
            .replace("WORK", &work)
            .replace(" ALL", if servers == 1 { "" } else { " from all" })
            .replace('\n', "\n  "),
    )
}

/// A service without its first line, one round of a client, and the number of clients.
type Parts = (String, String, usize);

/// A labelled step that polls for a lock, or tries it once.
fn acquire(rng: &mut Rng, label: &str, lock: &str, call: &str) -> String {
    let attempt = match rng.below(4) {
        0 => format!("if not lock.{call} ALL\n  go to release"),
        1 => format!("if not lock.{call} ALL\n  go to {label}"),
        _ => format!("retry lock.{call} ALL"),
    };
    format!("{label}: want {lock}\n{attempt}\nhold {lock}")
}

fn read_write(rng: &mut Rng) -> Parts {
    let service = format!(
        "  writer: grant\n  readers: shared grant excluding writer\nshared\n  value: data\n\
         operation share\n  refuse unless {}\n  push caller to readers LEASE\n\
         operation take\n  refuse unless writer is nobody and {}\n  writer = caller LEASE\n\
         operation save\n  write value blind\n\
         operation downgrade\n  refuse unless writer is caller\n  push caller to readers LEASE\n  writer = nobody\n\
         operation release\n  remove caller from readers\n  if writer is caller\n    writer = nobody",
        rng.one(&[
            "writer is nobody",
            "writer is nobody",
            "caller not in readers"
        ]),
        rng.one(&[
            "readers is empty",
            "length of readers is (1 if caller in readers else 0)",
            "length of readers < 2",
        ]),
    );
    let read = acquire(rng, "look", "lock.readers", "share");
    let write = acquire(rng, "take", "lock.writer", "take") + "\nsave: lock.save ALL";
    let round = match rng.below(3) {
        0 => format!("{read}\nWORK\n{write}"),
        1 => format!(
            "{write}\ndown: drop lock.writer\nif lock.downgrade ALL\n  hold lock.readers\nWORK"
        ),
        _ => format!(
            "either\n  {}\nor\n  {}\nWORK",
            read.replace('\n', "\n  "),
            write.replace('\n', "\n  ")
        ),
    };
    (
        service,
        round + "\nrelease: drop lock.readers\ndrop lock.writer\nlock.release ALL",
        2,
    )
}

fn semaphore(rng: &mut Rng) -> Parts {
    let permits = rng.one(&[1, 2, 2]);
    let service = format!(
        "  holders: shared grant at most {permits}\n\
         operation take\n  refuse if length of holders {} {permits}\n  push caller to holders LEASE\n\
         operation release\n  {}",
        rng.one(&[">=", ">=", ">"]),
        rng.one(&[
            "remove caller from holders",
            "remove caller from holders\nfor any c in holders, when length of holders > 1 within 1\n  revoke holders[c]",
            "c = any p in holders\n  remove c from holders",
            "revoke holders[caller]",
            "push copy of caller to holders for 1",
        ]),
    );
    let round =
        acquire(rng, "take", "lock.holders", "take") + "\nWORK\nrelease: drop\nlock.release ALL";
    (service, round, permits + 1)
}

fn table(rng: &mut Rng) -> Parts {
    let (ty, is_free, grant, release) = rng.one(&[
        ("grant", "nobody", "slot[i] = caller", "slot[i] = nobody"),
        (
            "shared grant at most 1",
            "empty",
            "push caller to slot[i]",
            "remove caller from slot[i]",
        ),
    ]);
    let service = format!(
        "  slot: {ty} per 1..2\n\
         operation take(i: 1..2)\n  refuse unless slot[{}] is {is_free}\n  {grant} LEASE\n\
         operation release(i: 1..2)\n  {release}",
        rng.one(&["i", "i", "1"]),
    );
    let round = format!(
        "either\n  i = 1\nor\n  i = 2\n{}{}\nWORK\nrelease: drop lock.slot[{}]\nlock.release(i) ALL",
        acquire(rng, "take", "lock.slot[i]", "take(i)"),
        rng.one(&[
            "",
            " while valid[i]\nstart valid[i] for 2",
            " while valid[2]\nstart valid[i] for 2"
        ]),
        rng.one(&["i", "i", "3 - i"]),
    );
    (service, round, 2)
}

fn register(rng: &mut Rng) -> Parts {
    let service = format!(
        "  name: client\noperation take\n  refuse unless name is {}\n  name = caller\noperation release\n  {}",
        rng.one(&["nobody", "nobody or name is caller"]),
        rng.one(&[
            "name = nobody",
            "refuse unless name is caller\n  name = nobody"
        ]),
    );
    let round = format!(
        "{}{}\nWORK\nrelease: drop\nlock.release ALL",
        acquire(rng, "take", "", "take"),
        rng.one(&["", "", " while valid[1]\nstart valid[1] for 2"]),
    );
    (service, round, 2)
}
