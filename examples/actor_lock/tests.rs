use std::collections::HashSet;
use std::io::ErrorKind;

use fencepost::Property;
use fencepost::Property::{GrantOverlap, LostUpdate, StaleOverwrite};

use super::*;

const PROPERTIES: [Property; 3] = [GrantOverlap, StaleOverwrite, LostUpdate];

fn config(options: &str) -> Config {
    let arguments = ["actor_lock", "check"].into_iter();
    match Command::try_parse_from(arguments.chain(options.split_whitespace())).unwrap() {
        Command::Check(config) | Command::Explore { config, .. } => config,
    }
}

fn is_pause(action: &ActorModelAction<Msg, (), ()>) -> bool {
    matches!(action, ActorModelAction::Deliver { msg, .. } if *msg == Msg::Pause)
}

/// Requires that the actor model and the catalogue's model both violate exactly `violated`, and
/// that each proof of the actor model visits `states` states.
fn assert_agrees(model: &str, bounds: &str, fencing: &str, violated: &[Property], states: usize) {
    let config = config(&format!("{bounds} --fencing {fencing}"));
    let checker = fencepost::Checker::from_catalogue(model).unwrap();
    let checker = checker
        .set("resource.fencing", fencing)
        .set("lock.servers", config.servers);
    let checker = PROPERTIES
        .into_iter()
        .fold(checker, fencepost::Checker::property);
    let report = checker.run().unwrap();
    for property in PROPERTIES {
        let search = search(config, property.name(), MAX_TRANSITIONS);
        if violated.contains(&property) {
            report.assert_violated(property);
            let steps = search.assert_any_discovery(property.name()).into_actions();
            assert!(steps.iter().any(is_pause), "{steps:?}");
        } else {
            report.assert_holds(property);
            search.assert_no_discovery(property.name());
            assert!(search.state_count() < MAX_TRANSITIONS);
            assert_eq!(search.unique_state_count(), states);
        }
    }
}

#[test]
fn without_fencing_a_stale_write_is_accepted() {
    assert_agrees(
        "study-guide",
        "",
        "off",
        &[StaleOverwrite, LostUpdate],
        25_820,
    );
}

#[test]
fn without_a_pause_no_fencing_is_needed() {
    let model = model(config("--fencing off"));
    let (mut visited, mut stack) = (HashSet::new(), model.init_states());
    while let Some(state) = stack.pop() {
        for property in &model.properties {
            assert!((property.condition)(&model, &state), "{state:?}");
        }
        if visited.insert(state.clone()) {
            let steps = model.next_steps(&state).into_iter();
            stack.extend(steps.filter(|it| !is_pause(&it.0)).map(|it| it.1));
        }
    }
    assert!(visited.iter().any(|it| it.history.writes.len() == 4));
}

#[test]
fn fenced_writes_can_still_lose_an_update() {
    assert_agrees("study-guide", "", "on", &[LostUpdate], 21_188);
}

#[test]
fn fenced_reads_and_writes_are_safe_with_one_server() {
    assert_agrees("study-guide", "", "reads", &[], 18_154);
}

#[test]
#[ignore = "exhaustive"]
fn tokens_from_three_independent_counters_do_not_fence() {
    let (bounds, violated) = ("--servers 3 --attempts 1", [StaleOverwrite, LostUpdate]);
    assert_agrees(
        "independent-counters",
        bounds,
        "reads",
        &violated,
        1_555_982,
    );
}

#[test]
fn a_server_that_grants_while_held_violates_grant_overlap() {
    let options = "--attempts 1 --fencing reads --grant-while-held";
    let (report, code) = check(config(options), MAX_TRANSITIONS);
    let expected = "
grant-overlap: violated, if messages arrive in this order
   1         A -> server 1  Acquire
   2         B -> server 1  Acquire

stale-overwrite: proved";
    assert!(report.contains(expected), "{report}");
    assert_eq!(code, 1);
}

/// stateright compares only fingerprints. This search compares whole states.
#[test]
fn fingerprints_merge_no_states() {
    for options in ["--fencing reads", "--servers 2 --attempts 1"] {
        let model = model(config(options));
        let (mut visited, mut stack) = (HashSet::new(), model.init_states());
        while let Some(state) = stack.pop() {
            if visited.insert(state.clone()) {
                stack.extend(model.next_states(&state));
            }
        }
        let search = search(model.cfg, "grant-overlap", MAX_TRANSITIONS);
        assert_eq!(search.unique_state_count(), visited.len(), "{options}");
    }
}

#[test]
fn check_prints_its_bounds_and_a_shortest_counterexample() {
    let (report, code) = check(config("--attempts 1 --fencing off"), MAX_TRANSITIONS);
    let expected = r#"
stale-overwrite: violated, if messages arrive in this order
   1         A -> server 1  Acquire
   2  server 1 -> A         Granted(1)
   3         A -> resource  Read(1)
   4    pauser -> A         Pause
   5  resource -> A         Value("")
   6         A -> server 1  Expire(Id(0))
   7         B -> server 1  Acquire
   8  server 1 -> B         Granted(2)
   9         B -> resource  Read(2)
  10  resource -> B         Value("")
  11         B -> resource  Write(2, "B")
  12  server 1 -> pauser    Expire(Id(0))
  13    pauser -> A         Resume
  14         A -> resource  Write(1, "A")

"#;
    assert!(report.starts_with("Bounds: 2 clients, attempts = 1, servers = 1."));
    assert!(report.contains(expected), "{report}");
    assert_eq!(code, 1);
}

#[test]
fn check_succeeds_if_every_property_is_proved() {
    let (report, code) = check(config("--attempts 1 --fencing reads"), MAX_TRANSITIONS);
    assert_eq!(
        report.matches("proved within bounds").count(),
        3,
        "{report}"
    );
    assert_eq!(code, 0);
}

#[test]
fn a_search_that_gives_up_proves_nothing() {
    let (report, code) = check(config("--fencing reads"), 100);
    assert_eq!(report.matches("unknown").count(), 3, "{report}");
    assert_eq!(code, 3);
}

#[test]
fn explore_reports_a_port_that_is_taken() {
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = taken.local_addr().unwrap().port();
    let error = explore(config(""), port).unwrap_err();
    assert_eq!(error.kind(), ErrorKind::AddrInUse);
}
