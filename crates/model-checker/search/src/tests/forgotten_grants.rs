//! Forgetting the grant of a client with several threads changes no result.

use std::sync::Arc;

use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::{findings, load};
use crate::fast::{Fast, Reductions};
use crate::{Findings, Limits};

/// One thread obtains a lease that is never released, and another writes under it.
fn leader(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let refusal = rng.one(&[
        "owner is nobody or owner is caller",
        "owner is nobody or 1 is 1",
    ]);
    let ttl = rng.one(&[2, 4]);
    let failure = rng.one(&["continue", "continue", "wait 1"]);
    let hold = rng.one(&["hold", "hold with token", "wait 1"]);
    let term = rng.one(&["wait 1", "wait 1..3", "renew: lock.take\n           wait 1"]);
    let end = rng.one(&[
        "stop work\n           drop",
        "drop\n           wait 1\n           stop work",
        "drop\n           want\n           wait 2\n           stop work",
        "stop work\n           drop\n           want\n           wait 3\n    flush: store.write(token)",
    ]);
    let work = rng.one(&["wait 1", "wait any", "hold"]);
    let fence = rng.one(&["refuse if token < bar", "refuse if token < bar and 1 is 2"]);
    let fault = rng.one(&[
        "network.lock.lost-answers = 1",
        "adversary.pauses = { count = 1, length = 3 }",
        "adversary.worker.restart = 1",
    ]);
    format!(
        "name = 'leader'
{fault}
[service.lock]
code = '''
state
  owner: grant
  last:  counter
operation take
  refuse unless {refusal}
  owner = caller for {ttl}
  raise last
  return last
'''
[service.store]
code = '''
state
  value: data
  bar:   counter
operation write(token: counter)
  refuse if token is none
  {fence}
  bar = token
  write value blind
'''
[client.worker]
copies = 2
code = '''
state
  token: counter
thread elector
  loop
    wait any
    take:  want
           token = lock.take
           if token is none
             {failure}
           {hold}
    lead:  start work
    {term}
    leave: {end}
thread work, stopped
  loop
    think: {work}
    save:  store.write(token)
'''"
    )
}

#[test]
#[ignore = "slow"]
fn results_are_those_of_the_program_with_kept_grants() {
    let asked = [
        Property::StaleOverwrite,
        Property::FalseRejection,
        Property::TokenOrder,
    ];
    let asked: CheckSet = asked.into_iter().collect();
    let engine = Fast {
        threads: 1,
        reductions: Reductions::NONE,
    };
    let are_smaller = each_seed(seeds(10, 50), |seed| {
        let text = leader(seed);
        let program = load(&text).map_err(|why| format!("{why}\n{text}"))?;
        let kept = Arc::new(program.with_kept_grants().unwrap());
        let check = |it| findings(&engine, it, asked, &Limits::default()).expect(&text);
        let (forgetful, exact) = (check(&program), check(&kept));
        let result = |it: &Findings| (it.violations.clone(), it.unviolated, it.cutoffs.clone());
        assert_eq!(result(&forgetful), result(&exact), "{text}");
        Ok(forgetful.statistics.states < exact.statistics.states)
    });
    assert!(are_smaller.contains(&true) && are_smaller.contains(&false));
}
