//! Trap detection against the definition of stopped time, evaluated on the whole state graph.

use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::Program;
use fencepost_loader::ModelFile;
use fencepost_semantics::naive;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::CheckSet;
use fencepost_semantics::space::{SlotSpace, StateSpace};
use fencepost_test_support::rng::seeds;
use indexmap::IndexSet;

use super::each_random_program;
use crate::{Fast, Limits, Pass, Plain, Task, Until, driver, plain};

/// Whether some state has no fault-free path to a tick or a cut. `None` for large or failing programs.
fn stops_time(system: &dyn NextState) -> Option<bool> {
    let mut states = IndexSet::from([SlotSpace { rules: system }.initial()]);
    let (mut edges, mut passes) = (Vec::new(), Vec::new());
    while let Some(state) = states.get_index(passes.len()).cloned() {
        for (kind, next) in naive::transitions(system, &state).ok()? {
            let to = states.insert_full(next).0;
            edges.extend((kind.faults == 0).then_some((passes.len(), to)));
        }
        passes.push(system.can_tick(&state) || system.is_cut(&state));
        if states.len() > 500 || system.failed_assumptions() != 0 {
            return None;
        }
    }
    while let Some((from, _)) = edges
        .iter()
        .find(|(from, to)| passes[*to] && !passes[*from])
    {
        passes[*from] = true;
    }
    Some(passes.contains(&false))
}

fn check(program: &Arc<Program>) -> Result<Option<bool>, String> {
    let options = Options {
        derives_promises: false,
        ..Options::default()
    };
    let (asked, limits) = (CheckSet::EMPTY, Limits::default());
    let system = Compiled::new(program, asked, options)?;
    let Some(expected) = stops_time(&system) else {
        return Ok(None);
    };
    let pass = Pass::new(&Task {
        program: Arc::clone(program),
        asked,
    });
    let interpreted = driver::run_pass(&Plain, &pass, &limits).err();
    let fast = driver::run_pass(&Fast::default(), &pass, &limits).err();
    let compiled = plain::search_space(
        &SlotSpace { rules: &system },
        asked,
        Until::Complete,
        &limits,
    )
    .err();
    if interpreted.is_some() != expected || compiled.is_some() != expected || fast != interpreted {
        return Err(format!(
            "expected {expected}: {interpreted:?}, {fast:?}, {compiled:?}"
        ));
    }
    Ok(Some(expected))
}

#[test]
#[ignore = "slow"]
fn engines_report_stopped_time_exactly_when_it_is_reachable() {
    assert!(each_random_program(seeds(30, 600), check).contains(&Some(false)));
    let text = r#"name = "toggle"
[service.lock]
code = """
state
  owner: grant
  flag: yes/no
operation acquire
  owner = caller for 3
when left of owner is 1
  flag = not flag
"""
[client.worker]
code = "acquire: lock.acquire"
"#;
    let model = ModelFile::parse("toggle.toml", text).and_then(|file| file.model(None, &[]));
    assert_eq!(check(&model.unwrap().program), Ok(Some(true)));
}
