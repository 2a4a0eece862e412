//! Checks the compiler's claim that servers and clients are interchangeable, state by state.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_compiler::lockstep::all;
use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::next_state::{AcceptanceCondition, NextState};
use fencepost_test_support::effort::scale;
use fencepost_test_support::rng::{Rng, each_seed, seeds};
use fencepost_test_support::{catalogue, random_model};

use crate::Limits;
use crate::parallel::expand::Expander;
use crate::parallel::{Goal, Job, LivenessMode, ParallelSearch, Reductions};
use crate::tests::load;

/// On a random walk, each state must have the same transitions as its representative, up to symmetry. Returns the
/// number of states that differed from their representatives by a renaming of servers.
fn compare(program: &Arc<Program>, seed: u64) -> Result<usize, String> {
    compare_on_random_walk(program, true, seed)?;
    compare_on_random_walk(program, false, seed)
}

/// Facts and marks can refer to one client, so they are compared only if `clients` keep their names.
fn compare_on_random_walk(
    program: &Arc<Program>,
    clients: bool,
    seed: u64,
) -> Result<usize, String> {
    let options = Options {
        merges_servers: false,
        derives_promises: false,
        ..Options::default()
    };
    let compiled = Compiled::new(program, all(), options).ok();
    let Some(compiled) = compiled.filter(|it| {
        if clients {
            !it.like_clients().is_empty()
        } else {
            !it.like_servers().is_empty()
        }
    }) else {
        return Ok(0);
    };
    let system: Arc<dyn NextState> = Arc::new(compiled);
    let reductions = Reductions {
        clients,
        ..Reductions::ALL
    };
    let search = ParallelSearch {
        threads: 1,
        reductions,
    };
    let goal = Goal::complete(LivenessMode::LeaveOpen);
    let job = Job::new(&(&system).into(), &Limits::default(), search, goal).unwrap();
    let (mut expander, mut reducer) = (Expander::new(&job), Expander::new(&job));
    let mut reduce = |state: &[u64]| {
        let mut state = state.to_vec();
        reducer.canonicalise(&mut state);
        state
    };
    let (mut rng, mut state, mut renamed) = (Rng::new(seed), job.initial.concrete.clone(), 0);
    for _ in 0..scale(200, 1000) {
        let representative = reduce(&state);
        renamed += usize::from(representative != state);
        let [one, other] = [&state, &representative].map(|state| {
            let facts =
                (!clients && !system.checks().acceptance.is_empty()).then(|| expander.facts(state));
            let steps = expander.concrete(state).ok()?.steps();
            let steps = steps.map(|(kind, next)| {
                (
                    kind.faults,
                    (!clients).then(|| relevant(&*system, kind.marks)),
                    reduce(next),
                )
            });
            Some((facts, steps.collect::<BTreeSet<_>>()))
        });
        // After a failed speculation the search discards everything.
        if one != other && system.failed_assumptions() == 0 {
            let mut slots = Vec::new();
            job.packing.unpack(&state, &mut slots);
            let names = system.slots().iter().map(|it| &it.name);
            let slots: Vec<_> = names.zip(slots).filter(|it| it.1 != 0).collect();
            return Err(format!("{slots:?}: {one:x?} and {other:x?}"));
        }
        state = match expander.concrete(&state) {
            Ok(all) if all.len() > 0 => all.target(rng.below(all.len())).to_vec(),
            _ => job.initial.concrete.clone(),
        };
    }
    Ok(renamed)
}

/// For each acceptance condition that allows a transition, the requirements that it meets. The marks themselves can
/// depend on the order in which a call visits the servers.
fn relevant(system: &dyn NextState, marks: u32) -> Vec<Option<Vec<bool>>> {
    let met = |it: &AcceptanceCondition| {
        let required = it.each.iter().chain(it.fair.iter().map(|it| &it.0));
        (marks & it.never == 0).then(|| required.map(|it| marks & it != 0).collect())
    };
    system.checks().acceptance.iter().map(met).collect()
}

fn assert_some_are_symmetric(renamed: &[usize]) {
    let count = renamed.iter().filter(|it| **it > 0).count();
    println!("{count} of {} programs had states to rename", renamed.len());
    assert!(count > 0);
}

#[test]
fn exchanges_lead_through_every_order_of_tied_clients_up_to_the_limit() {
    let cases: [(&[&[usize]], usize); 4] = [
        (&[&[0, 1, 2, 3]], 24),
        (&[&[0, 2], &[1, 3, 4], &[5, 6]], 24),
        (&[&[1, 2, 3, 4, 5]], 120),
        (&[&[0, 1, 2, 3], &[4, 5, 6]], 48),
    ];
    for (groups, expected) in cases {
        let mut order = [0, 1, 2, 3, 4, 5, 6];
        let mut orders = BTreeSet::from([order]);
        for [one, other] in super::exchanges(groups.iter().copied()) {
            order.swap(one, other);
            assert!(orders.insert(order), "{groups:?}");
        }
        assert_eq!(orders.len(), expected, "{groups:?}");
    }
}

#[test]
#[ignore = "slow"]
fn renaming_preserves_the_transitions_of_random_programs() {
    assert_some_are_symmetric(&each_seed(seeds(40, 600), |seed| {
        let text = random_model::text(seed);
        compare(&load(&text)?, seed).map_err(|why| format!("{why}\n{text}"))
    }));
}

/// Its clients also call a service with one server, which names no server of the lock.
#[test]
#[ignore = "slow"]
fn the_servers_of_redlock_are_interchangeable() {
    let file = ModelFile::parse("redlock", catalogue::text("redlock")).unwrap();
    for setting in [
        "fenced=true",
        "adversary.redis.restart=2",
        "speed=5",
        "network.redis.delay=[1,2]",
    ] {
        let model = file.model(Some("as-specified"), &[Override::parse(setting).unwrap()]);
        assert_ne!(compare(&model.unwrap().program, 1).unwrap(), 0, "{setting}");
    }
}

/// In each case, one call to all servers has a result that depends on their order.
#[test]
fn servers_keep_their_names_if_a_call_can_observe_their_order() {
    let is_reduced = |body: &str| {
        let text = format!(
            r#"
name = "order"
[service.s]
servers = 3
quorum  = "majority"
code = """
state
  owner: grant
  last:  client
  mark:  id

operation take(mine: id)
  refuse if last is caller and mark is mine
  mark = mine
  owner = caller for 2
  last = caller

operation visit
  {body}
"""
[client.worker]
copies = 2
code = """
loop
  wait 1
  one: s.take(fresh id) at any server
  two: s.visit from any
"""
"#
        );
        let model = ModelFile::parse("order", &text).unwrap().model(None, &[]);
        let compiled = Compiled::new(&model.unwrap().program, all(), Options::default());
        !compiled.unwrap().like_servers().is_empty()
    };
    assert!(is_reduced("owner = caller for 2") && is_reduced("owner = nobody"));
    for body in [
        "owner = caller for 2\n  owner = copy of caller for 1",
        "owner = last for 2",
        "revoke owner\n  owner = caller for 2",
        "mark = fresh id\n  return mark",
    ] {
        assert!(!is_reduced(body), "{body}");
    }
}

#[test]
#[ignore = "slow"]
fn renaming_preserves_the_transitions_of_every_table() {
    const DOMAINS: [&str; 3] = ["client", "server of lock", "server of store"];
    let mut renamed = Vec::new();
    for (home, outer, inner) in ["state", "shared", "client"].into_iter().flat_map(|home| {
        DOMAINS
            .into_iter()
            .flat_map(move |outer| DOMAINS.map(|inner| (home, outer, inner)))
    }) {
        let table = format!("  t: yes/no per {outer} per {inner}");
        let flip = "t[a][b] = not t[a][b]";
        let (service, operation, client, step) = match home {
            "client" => (String::new(), "return", format!("state\n{table}"), flip),
            _ => (
                format!("{home}\n{table}"),
                flip,
                String::new(),
                "store.flip(a, b) at any server",
            ),
        };
        let text = format!(
            r#"
name = "table"
[service.lock]
servers = 2
code = """
state
  f: yes/no

operation flip
  f = not f
"""
[service.store]
servers = 2
code = """
{service}

operation flip(a: {outer}, b: {inner})
  {operation}
"""
[client.worker]
copies = 2
code = """
{client}

loop
  one: a = any {outer}
       lock.flip at any server
  two: b = any {inner}
       {step}
"""
"#
        );
        let model = ModelFile::parse("table", &text).unwrap().model(None, &[]);
        renamed.push(compare(&model.expect(&text).program, 1).expect(&text));
    }
    assert_some_are_symmetric(&renamed);
}
