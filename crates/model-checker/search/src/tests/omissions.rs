//! A model with an omission is searched, and gets no proof that depends on what it leaves out.

use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckSet, Property};

use super::{findings, load};
use crate::{Engine, Fast, Limits, Plain, Undecided, Verdict, views};

const SERVICE: &str = "name = 'omission'
[service.lock]
code = '''
state
  owner: grant
  other: grant
operation acquire
  refuse unless owner is nobody
  owner = caller
operation acquire-other
  refuse unless other is nobody
  other = caller
operation release
  if owner is caller
    owner = nobody
  if other is caller
    other = nobody
operation report
";

const WORKER: &str = "thread main
  loop
    wait any
    ask: want lock.owner
    retry lock.acquire
    hold lock.owner
    free: drop lock.owner
    lock.release
";

fn model(clients: usize, operations: &str, code: &str) -> String {
    format!(
        "{SERVICE}{operations}'''\n[client.worker]\ncopies = {clients}\ncode = '''\n{code}'''\n"
    )
}

/// The properties are proved in `complete`, and the cutoff leaves them unknown in `incomplete`.
#[track_caller]
fn assert_prevents(cutoff: Cutoff, properties: &[Property], incomplete: &str, complete: &str) {
    let asked: CheckSet = properties.iter().copied().collect();
    let unknown = Verdict::Unknown(Undecided::Cutoff(cutoff));
    for (text, expected) in [(incomplete, unknown), (complete, Verdict::Proved)] {
        let program = load(text).unwrap();
        for engine in [&Fast::default() as &dyn Engine, &Plain] {
            let found = findings(engine, &program, asked, &Limits::default()).unwrap();
            for property in properties {
                assert_eq!(found.verdict(*property, &[]), expected, "{property:?}");
            }
        }
    }
}

fn with_helper(clients: usize, role: &str) -> String {
    let helper = format!("thread helper{role}\n  loop\n    wait any\n    lock.report\n");
    model(clients, "", &format!("{WORKER}{helper}"))
}

#[test]
fn an_undeclared_thread_prevents_the_proofs_about_work() {
    let properties = [
        Property::BeliefOverlap,
        Property::ForeignRelease,
        Property::BeliefWithoutEnd,
    ];
    let (undeclared, declared) = (with_helper(2, ""), with_helper(2, ", background"));
    assert_prevents(
        Cutoff::UndeclaredThread,
        &properties,
        &undeclared,
        &declared,
    );
    // With `under`, a release could interrupt the thread's work.
    let applies = |text| {
        Property::ForeignRelease
            .not_asked(&load(text).unwrap())
            .is_none()
    };
    assert!(applies(&undeclared) && !applies(&declared));
}

#[test]
fn an_undeclared_thread_prevents_a_proof_for_any_number_of_clients() {
    let asked = CheckSet::from_iter([Property::GrantOverlap, Property::BeliefOverlap]);
    let proved = |role| {
        let with_clients = |count| load(&with_helper(count, role)).ok();
        let found = views::prove(
            &with_clients,
            asked,
            &Limits::default(),
            &Default::default(),
        );
        found.unwrap().proved
    };
    assert_eq!(proved(", background"), asked);
    assert_eq!(proved(""), CheckSet::from_iter([Property::GrantOverlap]));
}

#[test]
fn a_mark_without_its_lock_prevents_a_proof_of_progress() {
    let with_mark = |mark: &str| {
        let code = format!(
            "either
  want lock.owner
  retry lock.acquire
  hold lock.owner
or
  want lock.other
  retry lock.acquire-other
  hold lock.other
wait any {mark}
drop lock.owner
drop lock.other
lock.release
"
        );
        model(2, "", &code)
    };
    let named = with_mark("indefinitely lock.owner, lock.other");
    assert_prevents(
        Cutoff::UnnamedMark,
        &[Property::StuckLock],
        &with_mark("indefinitely"),
        &named,
    );
}

#[test]
fn a_timeout_in_a_handler_prevents_every_proof() {
    let with_call = |call: &str| {
        let ping = "operation ping\n  notify caller of pinged\n";
        let code = format!("{WORKER}    ping: lock.ping\non notice pinged\n  {call}\n");
        model(1, ping, &code) + "[network.lock]\nlost-answers = 1\n"
    };
    assert_prevents(
        Cutoff::HandlerTimeout,
        &[Property::GrantOverlap, Property::BeliefOverlap],
        &with_call("lock.report within 2"),
        &with_call("lock.report"),
    );
}
