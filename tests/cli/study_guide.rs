//! Checks every figure in the study guide, by section, and the output of `fencepost study`.
//!
//! The figures are computed from executions of the model, independently of the section renderers.

use fencepost_analyses::study::experiment::{A, B, Experiment};
use fencepost_analyses::study::grid::{self, Outcome};
use fencepost_analyses::study::{GuideSection, SearchOptions};
use fencepost_language::program::{ClientId, LockId, PauseTarget, ServiceId, ThreadId};
use fencepost_loader::Fencing;
use fencepost_report::{Invocation, ReportOptions};
use fencepost_schedule::Execution;
use fencepost_search::{Fast, Limits};
use fencepost_semantics::interpreter::{Event, Observation, Response, ThreadStatus};
use fencepost_semantics::property::Property;
use fencepost_trace::{LeaseInterval, describe_event};

use crate::common::effort::sample;
use crate::process::{run, shows};

/// A figure: its section, its name, the computed value and the value that the guide states.
struct Figure(&'static str, &'static str, String, &'static str);

/// Fails with a list of all figures that differ from the guide.
fn assert_as_stated(figures: &[Figure]) {
    let wrong: Vec<_> = figures
        .iter()
        .filter(|Figure(_, _, computed, stated)| computed != stated)
        .map(|Figure(section, what, computed, stated)| {
            format!("{section}, {what}: computed {computed}, stated {stated}")
        })
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn guide() -> Experiment {
    Experiment::guide().unwrap()
}

fn fenced() -> Execution {
    guide().with("resource.fencing", "on").run().unwrap()
}

/// The guide's grid with every schedule searched.
fn searched(rule: Fencing) -> Vec<grid::Cell> {
    let fast = Fast::default();
    grid::searched(rule, &SearchOptions::new(&fast, Limits::default())).unwrap()
}

fn shown<T: std::fmt::Debug>(found: Option<T>) -> String {
    found.map_or("none".to_string(), |found| format!("{found:?}"))
}

/// The lease of the client as every server kept it.
fn lease(execution: &Execution, client: ClientId) -> String {
    let mut leases: Vec<_> = execution
        .trace
        .leases
        .iter()
        .filter(|lease| lease.client == client)
        .map(interval)
        .collect();
    assert_eq!(leases.len(), usize::from(execution.model.servers()));
    leases.dedup();
    leases.join(" and ")
}

fn interval(lease: &LeaseInterval) -> String {
    format!("[{}, {})", lease.start, shown(lease.end))
}

/// Who holds the lock at this tick, by name.
fn holder(execution: &Execution, tick: u64) -> String {
    let holders = execution.trace.holders_at(LockId(0), tick);
    let names: Vec<_> = holders
        .iter()
        .map(|client| execution.model.client_name(*client))
        .collect();
    if names.is_empty() {
        "nobody".to_string()
    } else {
        names.join(", ")
    }
}

fn is_stale(execution: &Execution) -> bool {
    execution.violations().contains(Property::StaleOverwrite)
}

/// A line for each event.
fn log(execution: &Execution) -> Vec<String> {
    let steps = execution.trace.steps.iter().enumerate();
    let line = |(position, step): (usize, &fencepost_trace::Step)| {
        let event = describe_event(&execution.trace, position);
        format!("{}: {event}", step.tick)
    };
    steps.map(line).collect()
}

// 5.1: without the expiry clause nothing is corrupted, and a client that does not come back blocks the
// other for ever.
#[test]
#[ignore = "slow"]
fn without_expiry_there_is_a_deadlock_and_no_corruption() {
    let never = guide().with("lock.expiry", "never");
    let returns = never.clone().run().unwrap();
    let vanishes = never.a_paused(&[(2, None)]).until(1000).run().unwrap();
    assert_as_stated(&[
        Figure("5.1", "value if A returns", returns.value(), "'AB'"),
        Figure(
            "5.1",
            "stale if A returns",
            is_stale(&returns).to_string(),
            "false",
        ),
        Figure("5.1", "B acquires", shown(vanishes.acquired_at(B)), "none"),
        Figure("5.1", "B is denied", vanishes.denials(B).to_string(), "988"),
        Figure("5.1", "holder at the end", holder(&vanishes, 999), "A"),
        Figure("5.1", "value", vanishes.value(), "''"),
    ]);
}

// 6.1 and 6.2: the run, and who holds the lock when.
#[test]
fn the_corrupted_run_has_the_figures_of_the_guide() {
    let execution = guide().run().unwrap();
    let writes = |client| format!("{:?}", execution.writes(client));
    let paused = |tick| {
        let seen = execution
            .trace
            .steps
            .iter()
            .filter(|step| step.seen_at() == tick);
        let seen = seen.flat_map(|step| &step.seen);
        let words = seen.filter_map(|seen| match seen {
            Observation::Paused(PauseTarget::Node(node)) => Some(format!("Paused({node})")),
            Observation::Resumed(PauseTarget::Node(node)) => Some(format!("Resumed({node})")),
            _ => None,
        });
        format!("[{}]", words.collect::<Vec<_>>().join(", "))
    };
    assert_as_stated(&[
        Figure("6.1", "A acquires", shown(execution.acquired_at(A)), "0"),
        Figure("6.1", "A reads", shown(execution.read_at(A)), "1"),
        Figure("6.1", "A is paused", paused(2), "[Paused(0)]"),
        Figure("6.1", "A goes on", paused(16), "[Resumed(0)]"),
        Figure("6.1", "A writes", writes(A), "[(16, true)]"),
        Figure(
            "6.1",
            "stale at",
            format!("{:?}", execution.violated_at(Property::StaleOverwrite)),
            "[16]",
        ),
        Figure(
            "6.1",
            "leases are disjoint",
            execution.trace.leases_are_disjoint().to_string(),
            "true",
        ),
        Figure("6.1", "value", execution.value(), "'A'"),
        Figure("6.2", "A's lease", lease(&execution, A), "[0, 10)"),
        Figure("6.2", "B asks", shown(execution.asked_at(B)), "12"),
        Figure("6.2", "B acquires", shown(execution.acquired_at(B)), "12"),
        Figure("6.2", "B reads", shown(execution.read_at(B)), "13"),
        Figure("6.2", "B writes", writes(B), "[(14, true)]"),
        Figure(
            "6.2",
            "B's lease as promised",
            shown(execution.lease(B).and_then(|l| l.promised)),
            "22",
        ),
        Figure("6.2", "B's lease", lease(&execution, B), "[12, 15)"),
        Figure("6.2", "A's token", shown(execution.token(A)), "1"),
        Figure("6.2", "B's token", shown(execution.token(B)), "2"),
        Figure("6.2", "servers", execution.model.servers().to_string(), "5"),
        Figure("6.2", "quorum", execution.model.quorum().to_string(), "3"),
        Figure("6.2", "holder at 9", holder(&execution, 9), "A"),
        Figure("6.2", "holder at 10", holder(&execution, 10), "nobody"),
        Figure("6.2", "holder at 11", holder(&execution, 11), "nobody"),
        Figure("6.2", "holder at 14", holder(&execution, 14), "B"),
        Figure("6.2", "holder at 16", holder(&execution, 16), "nobody"),
    ]);
}

// 6.2: both read '', so a run in which nothing is lost would end at 'AB'.
#[test]
fn both_clients_read_the_same_value() {
    let execution = guide().run().unwrap();
    let read = |client: ClientId| {
        let step = execution.trace.steps.iter().find(|step| {
            step.seen
                .iter()
                .any(|seen| matches!(seen, Observation::Read(who, _) if execution.trace.program().client_of(*who) == client))
        });
        step.map(|step| step.after.values[0].clone())
    };
    assert_eq!(read(A), Some(vec![]));
    assert_eq!(read(B), Some(vec![]));
    let undisturbed = guide().a_paused(&[]).run().unwrap();
    assert_eq!(undisturbed.value(), "'AB'");
}

// 6.3: the fence changes one event, and the lock service does not notice.
#[test]
fn fencing_changes_one_event_and_nothing_about_the_lock() {
    let (off, on) = (guide().run().unwrap(), fenced());
    let (before, after) = (log(&off), log(&on));
    assert_eq!(before.len(), after.len());
    let differ: Vec<_> = (0..before.len())
        .filter(|line| before[*line] != after[*line])
        .collect();
    let [line] = differ[..] else {
        panic!("they differ in {differ:?}");
    };
    assert_as_stated(&[
        Figure(
            "6.3",
            "without",
            before[line].clone(),
            "16: A writes: accepted",
        ),
        Figure(
            "6.3",
            "with",
            after[line].clone(),
            "16: A writes: refused, token 1 < bar 2",
        ),
        Figure("6.3", "value", on.value(), "'B'"),
        Figure("6.3", "stale", is_stale(&on).to_string(), "false"),
    ]);
    assert_eq!(off.trace.leases, on.trace.leases);
    let rest = off.trace.steps[line + 1..]
        .iter()
        .map(|step| step.event.clone());
    let acts: Vec<_> = rest.filter(|event| *event != Event::Tick).collect();
    assert_eq!(acts.len(), 1, "after it there is only A's release");
}

// 6.4: one server or fifty-one.
#[test]
fn the_number_of_servers_changes_the_quorum_and_nothing_else() {
    let run = |servers: u8| guide().with("lock.servers", servers).run().unwrap();
    let quorum = |servers| run(servers).model.quorum().to_string();
    assert_as_stated(&[
        Figure("6.4", "quorum of 1", quorum(1), "1"),
        Figure("6.4", "quorum of 5", quorum(5), "3"),
        Figure("6.4", "quorum of 51", quorum(51), "26"),
    ]);
    let outcome = |servers: u8| {
        let execution = run(servers);
        let steps = execution
            .trace
            .steps
            .iter()
            .map(|step| (step.tick, step.violated, step.after.values[0].clone()));
        let steps: Vec<_> = steps.collect();
        assert_eq!(execution.trace.leases.len(), 2 * usize::from(servers));
        let tokens = [execution.token(A), execution.token(B)];
        (
            steps,
            tokens,
            lease(&execution, A),
            lease(&execution, B),
            execution.value(),
            execution.violations(),
        )
    };
    let five = outcome(5);
    for servers in [1, 2, 3, 9, 51] {
        assert_eq!(outcome(servers), five, "{servers} servers");
    }
}

// 6.5: what B pays for a longer lease.
#[test]
#[ignore = "slow"]
fn b_waits_a_tick_for_each_tick_of_the_lease_until_a_has_finished() {
    let waited = |ttl: u16| {
        guide()
            .with("lock.ttl", ttl)
            .run()
            .unwrap()
            .waited(B)
            .unwrap()
    };
    for ttl in 1..=12 {
        assert_eq!(waited(ttl), 0, "ttl {ttl}: B takes the lock when it comes");
    }
    for ttl in 13..=17 {
        assert_eq!(waited(ttl), u64::from(ttl) - 12, "ttl {ttl}: one for one");
    }
    for ttl in [18, 25, 40, 1000] {
        assert_eq!(waited(ttl), 5, "ttl {ttl}: B waits for A's release at 17");
    }
    let corrupt = |ttl: u16| is_stale(&guide().with("lock.ttl", ttl).run().unwrap());
    let at = |ttls: &[u16]| ttls.iter().map(|ttl| corrupt(*ttl)).collect::<Vec<_>>();
    assert_eq!(at(&[1, 3, 5, 10, 12, 13]), [true; 6]);
    assert_eq!(at(&[14, 15, 17, 25, 40, 1000]), [false; 6]);
    assert_eq!(guide().with("lock.ttl", 1).run().unwrap().value(), "'A'");
}

// 6.5: the grid of 140 runs and its inequality, with A first within a tick.
#[test]
#[ignore = "slow"]
fn the_inequality_holds_in_each_of_the_140_cells() {
    let cells = grid::written(Fencing::Off).unwrap();
    assert_eq!(cells.len(), 140);
    for cell in &cells {
        let (ttl, pause) = (cell.ttl, cell.pause);
        let stated = pause > ttl.max(12);
        assert_eq!(
            cell.outcome == Outcome::StaleOverwrite,
            stated,
            "ttl {ttl}, pause {pause}"
        );
        assert_eq!(grid::is_corrupt(ttl, pause, 12), stated);
    }
    let corrupt = |ttl, pause| {
        let cell = cells
            .iter()
            .find(|cell| (cell.ttl, cell.pause) == (ttl, pause))
            .unwrap();
        (cell.outcome == Outcome::StaleOverwrite).to_string()
    };
    assert_as_stated(&[
        Figure("6.5", "ttl 10, pause 11", corrupt(10, 11), "false"),
        Figure("6.5", "ttl 10, pause 14", corrupt(10, 14), "true"),
        Figure("6.5", "ttl 25, pause 23", corrupt(25, 23), "false"),
        Figure("6.5", "ttl 25, pause 26", corrupt(25, 26), "true"),
        Figure("6.5", "ttl 1000, pause 41", corrupt(1000, 41), "false"),
    ]);
}

// 6.6: no cell is corrupt with fencing on.
#[test]
#[ignore = "slow"]
fn no_cell_is_corrupt_with_fencing() {
    for rule in [Fencing::On, Fencing::Reads] {
        let cells = grid::written(rule).unwrap();
        assert_eq!(cells.len(), 140);
        assert_eq!(grid::count(&cells, Outcome::StaleOverwrite), 0, "{rule:?}");
    }
}

// The search covers orders within a tick that the guide's grid omits.
#[test]
#[ignore = "slow"]
fn searching_the_grid_finds_a_corrupt_boundary_and_lost_updates_before_it() {
    let cells = searched(Fencing::Off);
    for cell in &cells {
        let (ttl, pause) = (cell.ttl, cell.pause);
        let boundary = ttl.max(12);
        let expected = if pause >= boundary {
            Outcome::StaleOverwrite
        } else if pause + 1 == boundary {
            Outcome::LostUpdate
        } else {
            Outcome::Clean
        };
        assert_eq!(cell.outcome, expected, "ttl {ttl}, pause {pause}");
    }
    let fenced = searched(Fencing::On);
    for (cell, unfenced) in fenced.iter().zip(&cells) {
        let still_lost = unfenced.outcome != Outcome::Clean;
        let expected = if still_lost {
            Outcome::LostUpdate
        } else {
            Outcome::Clean
        };
        assert_eq!(cell.outcome, expected, "{cell:?}");
    }
    let reads = searched(Fencing::Reads);
    assert_eq!(grid::count(&reads, Outcome::Clean), 140);
}

// Every written run is one of the schedules that the search covers.
#[test]
#[ignore = "slow"]
fn the_search_of_a_cell_finds_every_violation_of_its_schedule() {
    for rule in [Fencing::Off, Fencing::On, Fencing::Reads] {
        let searched = searched(rule);
        for (run, all) in grid::written(rule).unwrap().iter().zip(&searched) {
            let covered = match run.outcome {
                Outcome::Clean => true,
                Outcome::LostUpdate => all.outcome != Outcome::Clean,
                Outcome::StaleOverwrite => all.outcome == Outcome::StaleOverwrite,
            };
            assert!(covered, "{rule:?}: {run:?}, {all:?}");
        }
    }
}

// 6.6: nobody else wants the lock during the pause.
#[test]
fn without_a_competitor_the_write_is_unlocked_but_the_value_is_correct() {
    let idle = guide().b_arrives(100).run().unwrap();
    assert_as_stated(&[
        Figure("6.6", "value", idle.value(), "'AB'"),
        Figure(
            "6.6",
            "A writes",
            format!("{:?}", idle.writes(A)),
            "[(16, true)]",
        ),
        Figure(
            "6.6",
            "unlocked at",
            format!("{:?}", idle.violated_at(Property::UnlockedWrite)),
            "[16]",
        ),
        Figure("6.6", "stale", is_stale(&idle).to_string(), "false"),
        Figure("6.6", "holder at 16", holder(&idle, 16), "nobody"),
    ]);
}

/// The run of 6.1 with A asking the lock service at this tick.
fn asking_at(check: u64) -> Execution {
    guide()
        .with(
            "client.A.program",
            r#"["acquire", "read", "check", "write", "release"]"#,
        )
        .a_paused(&[(2, Some(check)), (check + 1, Some(16.max(check + 1)))])
        .run()
        .unwrap()
}

// 7.2: the answer is true, and too old.
#[test]
fn a_check_before_the_pause_is_answered_truthfully_and_does_not_help() {
    // Find the `check` operation by name, and take its yes/no response.
    let answer = |execution: &Execution| {
        let operations = &execution.model.program.services[ServiceId(0)].operations;
        let check = operations
            .iter()
            .position(|operation| operation.name == "check");
        let mut seen = execution.trace.steps.iter().flat_map(|step| &step.seen);
        seen.find_map(|seen| match seen {
            Observation::Called {
                thread: ThreadId(0),
                service: ServiceId(0),
                operation,
                answer,
                ..
            } if Some(usize::from(*operation)) == check => Some(*answer == Response::Yes),
            _ => None,
        })
    };
    for check in [2, 5, 9] {
        let execution = asking_at(check);
        assert_eq!(answer(&execution), Some(true), "at {check}");
        assert_eq!(execution.writes(A), [(16, true)], "at {check}");
        assert!(is_stale(&execution), "at {check}");
        assert_eq!(execution.value(), "'A'");
    }
    let late = asking_at(16);
    assert_eq!(answer(&late), Some(false));
    assert!(!is_stale(&late));
    assert_eq!((late.writes(A), late.value()), (vec![], "'B'".to_string()));
}

// 7.3: both comparisons refuse the late write; only `<` lets a holder write twice.
#[test]
fn the_comparison_matters_for_two_writes_under_one_lease_only() {
    let late = |rule: &str| guide().with("resource.fencing", rule).run().unwrap();
    let twice = |rule: &str| {
        guide()
            .without_b()
            .a_paused(&[])
            .with(
                "client.A.program",
                r#"["acquire", "read", "write", "write", "release"]"#,
            )
            .with("resource.fencing", rule)
            .run()
            .unwrap()
    };
    let writes = |execution: &Execution| format!("{:?}", execution.writes(A));
    let refused = |execution: &Execution| {
        execution
            .violations()
            .contains(Property::FalseRejection)
            .to_string()
    };
    assert_as_stated(&[
        Figure("7.3", "(a) <", writes(&late("on")), "[(16, false)]"),
        Figure("7.3", "(a) <=", writes(&late("strict")), "[(16, false)]"),
        Figure(
            "7.3",
            "(b) <",
            writes(&twice("on")),
            "[(2, true), (3, true)]",
        ),
        Figure(
            "7.3",
            "(b) <=",
            writes(&twice("strict")),
            "[(2, true), (3, false)]",
        ),
        Figure("7.3", "(b) <, locked out", refused(&twice("on")), "false"),
        Figure(
            "7.3",
            "(b) <=, locked out",
            refused(&twice("strict")),
            "true",
        ),
    ]);
}

// 9: no run of the guide has leases that overlap, the corrupted one included.
#[test]
#[ignore = "slow"]
fn no_run_of_the_grid_has_overlapping_leases() {
    for ttl in grid::TTLS {
        for pause in grid::PAUSES {
            let execution = grid::run(ttl, pause, Fencing::Off).unwrap();
            assert!(
                execution.trace.leases_are_disjoint(),
                "ttl {ttl}, pause {pause}"
            );
            assert!(!execution.violations().contains(Property::GrantOverlap));
            assert!(
                is_over(&execution),
                "ttl {ttl}, pause {pause}: everybody has finished"
            );
        }
    }
}

/// Whether no client is in the middle of a round, and none is paused.
fn is_over(execution: &Execution) -> bool {
    let program = &execution.model.program;
    let state = &execution.trace.steps.last().unwrap().after.node.state;
    let mut clients = execution.model.client_ids();
    let is_idle = |client: ClientId| {
        matches!(
            state.stands(program, program.clients[client].threads.start),
            ThreadStatus::Away | ThreadStatus::Done
        )
    };
    state.paused.is_empty() && clients.all(is_idle)
}

fn section_text(section: &GuideSection) -> String {
    let report_options = ReportOptions::plain(Invocation {
        program: "fencepost".to_string(),
        explorer: std::net::SocketAddr::from(([127, 0, 0, 1], 3000)),
    });
    let fast = Fast::default();
    let search_options = SearchOptions::new(&fast, Limits::default());
    let body = section.compute(&report_options, &search_options).unwrap();
    section.heading(&report_options) + &body.text
}

#[test]
#[ignore = "slow"]
fn sections_match_their_snapshots() {
    let numbers = [
        "5.1", "6.1", "6.2", "6.3", "6.4", "6.5", "6.6", "7.2", "7.3", "9",
    ];
    for number in sample(numbers) {
        let section = GuideSection::find(number).unwrap();
        let text = section_text(section);
        for line in text.lines() {
            assert!(
                line.chars().count() <= 100,
                "{}: too wide: {line}",
                section.number
            );
        }
        insta::with_settings!({ omit_expression => true }, {
            insta::assert_snapshot!(format!("section_{}", section.number.replace('.', "_")), text);
        });
    }
}

#[test]
fn a_section_is_found_only_by_its_exact_number() {
    for section in GuideSection::ALL {
        assert_eq!(
            GuideSection::find(section.number).unwrap().title,
            section.title
        );
    }
    for unknown in ["", "6", "6.7", "five", "6.1.1"] {
        let error = GuideSection::find(unknown).err().unwrap().to_string();
        for section in GuideSection::ALL {
            assert!(error.contains(section.number) && error.contains(section.title));
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_faults_that_the_guide_leaves_out_break_the_lock_itself() {
    for (section, rows) in [
        (
            "5.2",
            ["all servers always", "any of the servers violated violated"],
        ),
        (
            "7.5",
            ["are exact never never", "run fast violated violated"],
        ),
        (
            "8",
            [
                "leases are over never",
                "responds immediately violated violated",
            ],
        ),
    ] {
        let text = shows(&run(&format!("study {section}")), 0, &rows);
        let (_, command) = text.rsplit_once("fencepost ").unwrap();
        // The limit ends the search for a fix.
        let command = format!("{} --max-states 10000", command.lines().next().unwrap());
        shows(&run(&command), 1, &["counterexample"]);
    }
}
