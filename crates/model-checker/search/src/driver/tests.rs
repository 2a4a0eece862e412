//! Early stops, restarts, and limits that strike between two searches.

use std::cell::Cell;

use fencepost_language::program::ClassId;
use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::{CheckSet, Property, PropertyId};
use fencepost_test_support::catalogue;

use super::*;
use crate::fast::Reductions;
use crate::{Cause, Fast, Limit, StaterightBfs, Stop, Verdict};

/// The study guide with one server and short leases.
fn study_guide(asked: &[Property]) -> Task {
    let file = ModelFile::parse("study-guide", catalogue::text("study-guide")).unwrap();
    let settings = ["resource.fencing=off", "lock.ttl=3", "lock.servers=1"];
    let settings = settings.map(|it| Override::parse(it).unwrap());
    Task {
        program: file.program(None, &settings).unwrap(),
        asked: asked.iter().copied().collect(),
    }
}

fn assertions(text: &str) -> Task {
    let file = ModelFile::parse("test.toml", text).unwrap();
    let program = PropertyId::Assertions
        .select(&file.program(None, &[]).unwrap())
        .unwrap();
    Task {
        asked: CheckSet::selected_in(&program),
        program,
    }
}

fn unreduced(threads: usize) -> Fast {
    Fast {
        threads,
        reductions: Reductions::NONE,
    }
}

fn findings(engine: &dyn Engine, task: &Task) -> Findings {
    check(engine, task, &Limits::default()).unwrap().findings
}

#[test]
#[ignore = "slow"]
fn an_early_stop_has_the_counterexamples_of_a_complete_search_and_the_same_counts_everywhere() {
    let task = study_guide(&[
        Property::UnlockedWrite,
        Property::BeliefOverlap,
        Property::LostUpdate,
    ]);
    let complete = run_pass(&Plain, &Pass::new(&task), &Limits::default()).unwrap();
    assert_eq!(
        (complete.stop, complete.violations.len()),
        (Stop::Complete, 3)
    );
    let counts = |it: &Findings| {
        (
            it.statistics.states,
            it.statistics.transitions,
            it.statistics.depth,
        )
    };
    let expected = counts(&findings(&Plain, &task));
    assert!(expected.0 < complete.statistics.states);
    let engines: [&dyn Engine; 4] = [&Plain, &unreduced(1), &unreduced(2), &unreduced(3)];
    for engine in engines {
        let early = findings(engine, &task);
        assert_eq!((early.stop, counts(&early)), (Stop::Answered, expected));
        assert_eq!(early.violations, complete.violations);
        assert!(early.unviolated.is_empty() && !early.may_be_suboptimal);
    }
}

#[test]
#[ignore = "slow"]
fn a_search_continues_while_any_property_has_no_counterexample() {
    for open in [Property::GrantOverlap, Property::StuckLock] {
        let task = study_guide(&[Property::LostUpdate, open]);
        let engines: [&dyn Engine; 4] = [
            &Plain,
            &unreduced(2),
            &Fast::default(),
            &StaterightBfs { threads: 1 },
        ];
        for engine in engines {
            let found = findings(engine, &task);
            assert_eq!(found.stop, Stop::Complete);
            assert_eq!(found.verdict(open, &[]), Verdict::Proved);
            assert!(found.violations.contains_key(&Property::LostUpdate.into()));
        }
    }
}

#[test]
fn an_assertion_that_fails_at_once_ends_a_search_of_a_billion_states() {
    let text = "name = 'meter'
[service.meter]
code = '''
state
  n: 0..200 per client
operation add
  refuse if n[caller] is 200
  n[caller] = n[caller] + 1
  assert n[caller] is not 2
'''
[client.worker]
copies = 4
pace = 'any'
code = '''
loop
  add: meter.add
'''";
    let task = assertions(text);
    let engines: [&dyn Engine; 3] = [&Fast::default(), &Plain, &StaterightBfs { threads: 1 }];
    for engine in engines {
        let found = findings(engine, &task);
        assert_eq!((found.stop, found.violations.len()), (Stop::Answered, 1));
    }
}

/// The default engine, except that `script` may replace the result of each search, by its number.
struct Scripted<F> {
    searches: Cell<usize>,
    script: F,
}

fn scripted<F>(script: F) -> Scripted<F>
where
    F: Fn(usize, &Pass) -> Option<Result<Findings, Abort>>,
{
    let searches = Cell::new(0);
    Scripted { searches, script }
}

impl<F: Fn(usize, &Pass) -> Option<Result<Findings, Abort>>> Engine for Scripted<F> {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let number = self.searches.replace(self.searches.get() + 1);
        (self.script)(number, pass).unwrap_or_else(|| Fast::default().search(pass, limits))
    }

    fn allows_splitting(&self) -> bool {
        true
    }
}

fn interrupted(pass: &Pass) -> Option<Result<Findings, Abort>> {
    Some(Ok(Findings::stopped(pass.asked, Limit::Interrupted)))
}

#[test]
#[ignore = "slow"]
fn a_limit_in_any_later_search_keeps_the_counterexamples_and_only_finished_proofs() {
    let task = study_guide(&Property::ALL);
    let proved_by_search = std::cell::RefCell::new(Vec::new());
    let counter = scripted(|_, pass| {
        let found = Fast::default().search(pass, &Limits::default());
        let proved = found
            .as_ref()
            .map_or(CheckSet::EMPTY, |found| found.unviolated);
        proved_by_search.borrow_mut().push(proved);
        Some(found)
    });
    let all = findings(&counter, &task);
    assert!(counter.searches.get() > 2, "the search is split");
    let mut before = 0;
    for last in 1..counter.searches.get() {
        let engine = scripted(|number, pass| interrupted(pass).filter(|_| number >= last));
        let found = findings(&engine, &task);
        assert!(
            found.violations.len() >= before,
            "lost after {last} searches"
        );
        assert!(found.statistics.states > 0);
        before = found.violations.len();
        for property in Property::ALL {
            let is_proved = |it: &Findings| it.verdict(property, &[]).is_proof();
            let finished = &proved_by_search.borrow()[..last];
            let can_stand = finished.iter().any(|set| set.contains(property)) && is_proved(&all);
            assert!(can_stand || !is_proved(&found), "{property:?} after {last}");
        }
    }
    assert_eq!(before, all.violations.len());
}

#[test]
fn a_counterexample_survives_a_restart_that_a_limit_ends() {
    let task = study_guide(&[Property::UnlockedWrite, Property::StuckLock]);
    let engine = scripted(|number, pass| match number {
        0 => {
            let mut found = Plain.search(pass, &Limits::default()).unwrap();
            found.unviolated = CheckSet::EMPTY;
            Some(Ok(found))
        }
        1 => Some(Err(Restart::InexactRanks(ClassId(0)).into())),
        _ => interrupted(pass),
    });
    let checked = check(&engine, &task, &Limits::default()).unwrap();
    assert!(!Arc::ptr_eq(&checked.program, &task.program));
    let [earlier] = &checked.earlier[..] else {
        panic!("there was one restart");
    };
    assert!(Arc::ptr_eq(&earlier.program, &task.program));
    assert!(
        earlier
            .findings
            .violations
            .contains_key(&Property::UnlockedWrite.into())
    );
}

#[test]
fn a_restart_that_changes_nothing_is_an_internal_error() {
    let task = study_guide(&[Property::GrantOverlap]);
    for reason in [
        Restart::UnderivedPromise,
        Restart::AsymmetricCycle,
        Restart::InexactRanks(ClassId(0)),
        Restart::MergedNotices,
    ] {
        let engine = scripted(|_, _| Some(Err(reason.into())));
        let failure = check(&engine, &task, &Limits::default()).unwrap_err();
        assert_eq!(failure, Failure::new(Cause::Internal, REPEATED_RESTART));
    }
}

#[test]
fn a_model_error_that_is_cheaper_than_the_last_violation_is_reported_by_every_engine() {
    let text = "name = 'meter'
[service.meter]
code = '''
state
  n: 0..3
  broken: yes/no
operation add
  assert not broken
  n = n + 1
fault damage
  broken = yes
'''
[client.worker]
copies = 1
code = '''
loop
  add: meter.add
'''
[adversary]
meter.damage = 1";
    let task = assertions(text);
    let engines: [&dyn Engine; 3] = [&Fast::default(), &Plain, &StaterightBfs { threads: 1 }];
    for engine in engines {
        let failure = check(engine, &task, &Limits::default()).unwrap_err();
        assert!(failure.message.contains("outside the bounds"), "{failure}");
    }
}

fn counted(task: &Task) -> (Findings, usize) {
    let counter = scripted(|_, _| None);
    (findings(&counter, task), counter.searches.get())
}

#[test]
fn a_proof_about_merged_notices_takes_a_probe_and_one_search_and_keeps_the_places_of_unused_code() {
    let text = "name = 'bell'
[service.bell]
code = '''
operation ring
  notify caller of rung
  notify caller of rung
'''
[client.worker]
copies = 1
code = '''
state
  woken: yes/no
  deaf:  yes/no
on notice rung
  if deaf
    woken = yes
thread main
  ring: bell.ring
        effect pay
  wait until woken
  effect pay
'''";
    let file = ModelFile::parse("bell.toml", text).unwrap();
    let task = Task {
        program: file.program(None, &[]).unwrap(),
        asked: [Property::DuplicateEffect].into_iter().collect(),
    };
    let merged = run_pass(&Plain, &Pass::new(&task), &Limits::default()).unwrap();
    let doubt = Verdict::Unknown(Undecided::MergedNotices);
    assert_eq!(merged.verdict(Property::DuplicateEffect, &[]), doubt);
    let (found, searches) = counted(&task);
    let verdict = found.verdict(Property::DuplicateEffect, &[]);
    assert_eq!((verdict, searches), (Verdict::Proved, 2));
    assert_eq!(found.coverage, merged.coverage);
}

#[test]
fn liveness_properties_with_the_same_monitors_share_a_pass_and_keep_their_lassos() {
    let file = ModelFile::parse("test.toml", catalogue::text("postgres-locks")).unwrap();
    let task = |asked: &[Property]| Task {
        program: file.program(Some("session-lock"), &[]).unwrap(),
        asked: asked.iter().copied().collect(),
    };
    let both = [Property::StuckLock, Property::WorkDone];
    let (together, searches) = counted(&task(&both));
    assert_eq!(searches, 1);
    for property in both {
        let alone = counted(&task(&[property])).0;
        assert_eq!(
            together.violations[&property.into()],
            alone.violations[&property.into()]
        );
    }
}

#[test]
fn a_single_safety_property_of_a_large_model_is_not_probed() {
    let pauses = fencepost_loader::Override::parse("adversary.pauses={count=2,length=9}").unwrap();
    let file = ModelFile::parse("test.toml", catalogue::text("redis-single")).unwrap();
    let engine = scripted(|_, pass| {
        assert_eq!(pass.enough_states, None);
        None
    });
    let task = Task {
        program: file.program(Some("as-documented"), &[pauses]).unwrap(),
        asked: [Property::GrantOverlap].into_iter().collect(),
    };
    let verdict = findings(&engine, &task).verdict(Property::GrantOverlap, &[]);
    assert!(verdict.is_proof() && engine.searches.get() > 1);
}

#[test]
fn a_variable_that_only_a_stopped_thread_reads_is_reset() {
    let states = |clear: &str| {
        let text = format!(
            "name = 'renewer'
[service.lock]
code = '''
operation ring
  notify caller of rung
'''
[client.worker]
copies = 1
code = '''
state
  lease: timer
on notice rung
  stop renewer
  {clear}
thread main
  loop
    wait any
    open:  stop renewer
           start lease for 9
           start renewer
    close: stop renewer
           {clear}
thread renewer, stopped
  wait until lease is over
  lock.ring
'''"
        );
        let file = ModelFile::parse("renewer.toml", &text).unwrap();
        let program = file.program(None, &[]).unwrap();
        let asked = CheckSet::EMPTY;
        counted(&Task { program, asked }).0.statistics.states
    };
    assert_eq!(states(""), states("stop lease"));
}

#[test]
fn a_search_for_a_loop_ends_with_its_number_of_faults_and_has_the_same_lasso() {
    let file = ModelFile::parse("test.toml", catalogue::text("no-expiry")).unwrap();
    let task = Task {
        program: file.program(None, &[]).unwrap(),
        asked: [Property::StuckLock].into_iter().collect(),
    };
    let search = |threads, until| {
        let pass = Pass {
            until,
            renames_clients: false,
            ..Pass::new(&task)
        };
        Fast {
            threads,
            ..Fast::default()
        }
        .search(&pass, &Limits::default())
        .unwrap()
    };
    let complete = search(1, Until::Complete);
    for threads in [1, 3] {
        let early = search(threads, Until::AllViolated);
        assert_eq!(
            (early.stop, &early.violations),
            (Stop::Answered, &complete.violations)
        );
        assert!(early.statistics.states < complete.statistics.states);
    }
}
