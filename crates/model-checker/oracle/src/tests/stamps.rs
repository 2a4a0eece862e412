//! Instants and `left of` in continuous time: verdicts that can be derived by hand, and random programs.

use std::collections::BTreeMap;

use fencepost_search::{Cause, Fast, Findings, Limits};
use fencepost_semantics::property::CheckSet;
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{random_model, random_stamps};

use super::explore::{Effort, asked, compare};
use super::grid::agrees_with_grid;
use super::thresholds::check;
use super::timed::is_exact;
use super::{check_program, effort, model};

const STAMPS: &str = include_str!("../../../../../tests/timed/stamps.toml");

#[track_caller]
fn assert_turns(common: &[&str], safe: &str, violated: &str) {
    let verdict = |it| check(STAMPS, "belief-overlap", &[common, &[it]].concat()).1;
    assert!(verdict(safe).starts_with("proved"), "{}", verdict(safe));
    assert_eq!(verdict(violated), "violated");
}

/// Violated if longest delay + 2 steps + work ≥ lease + shortest delay, as for a lease that the service times.
#[test]
fn work_must_end_before_the_stamp() {
    assert_turns(&[], "work=29930ms", "work=29931ms");
}

/// The holder stops up to 2 longest delays + 2 steps + work after its reading. The other client holds 2 shortest
/// delays after its own. So the clocks must be less than 30 s + 2 ms - 5.12 s apart.
#[test]
#[ignore = "slow"]
fn the_clients_clocks_must_agree() {
    assert_turns(
        &["clock-of=client"],
        "clock.offset=24881ms",
        "clock.offset=24882ms",
    );
    assert_turns(&[], "clock.offset=1h", "work=30s");
}

/// The lease shrinks by the jump, or to 30 s / 1.25 = 24 s.
#[test]
#[ignore = "slow"]
fn a_clock_that_jumps_or_runs_fast_shortens_the_lease() {
    assert_turns(
        &[],
        "clock.lock.jump={ahead='24930ms',times=1}",
        "clock.lock.jump={ahead='24931ms',times=1}",
    );
    assert_turns(
        &["clock.lock.rate=['1','5/4']"],
        "work=23930ms",
        "work=23931ms",
    );
}

/// The lease and the stamp of a session end together, however far the jump overtakes them.
#[test]
#[ignore = "slow"]
fn a_jump_past_the_end_of_a_session_is_confirmed() {
    let session = STAMPS
        .replace("  until: instant\n", "  until: instant\n  owner: grant\n")
        .replace("until is none or until <= time", "until is none")
        .replace(
            "  until = time + ttl\n",
            "  until = time + ttl\n  owner = caller for ttl\n\
             rule expire when until is not none and until <= now\n  until = none\n  owner = nobody\n",
        );
    for jump in ["29s", "30s", "1h"] {
        let jump = format!("clock.lock.jump={{ahead='{jump}',times=1}}");
        assert_eq!(check(&session, "belief-overlap", &[&jump]).1, "violated");
    }
}

/// A client's clock that is set back makes its next lease end early for the others.
#[test]
#[ignore = "slow"]
fn a_clock_that_jumps_back_writes_an_early_stamp() {
    assert_turns(
        &["clock-of=client"],
        "clock.worker.jump={back='24881ms',times=1}",
        "clock.worker.jump={back='24882ms',times=1}",
    );
}

/// A model whose client runs `code` once. Its steps take up to 1 s.
fn client(code: &str) -> String {
    let timers = ["t", "u"]
        .into_iter()
        .filter(|it| code.contains(&format!("left of {it}")));
    let state: String = timers.map(|it| format!("state\n  {it}: timer\n")).collect();
    let call = if code.contains("s.time") {
        ""
    } else {
        "s.time\n"
    };
    format!(
        "name = 'm'\n[time]\nstep = '1s'\n[service.s]\ncode = '''\noperation time\n  return now\n'''\n\
         [client.c]\ncopies = 1\ncode = '''\n{state}begin: {call}{code}\n'''\n"
    )
}

#[test]
fn comparisons_are_exact_at_their_bounds() {
    // The second step follows after 5 to 6 s.
    let stamps = "a = now\nstart t for 10s\nstart u for left of t\nwait 5s\nb = now\nassert left of u > 0 and b is now and a < now\n";
    for (condition, holds) in [
        ("now >= a + 5s", true),
        ("now > a + 5s", false),
        ("now <= a + 6s", true),
        ("now < a + 6s", false),
        ("now is not a + 5500ms", false),
        ("now is not a + 7s", true),
        ("left of t <= 5s and left of u >= 4s", true),
        ("left of t < 5s", false),
        ("left of u > 4s", false),
        ("left of u is not 4500ms", false),
    ] {
        let expected = if holds { "proved" } else { "violated" };
        let verdict = |code: String| check(&client(&code), "assertions", &[]).1;
        assert_eq!(
            verdict(format!("{stamps}assert {condition}")),
            expected,
            "{condition}"
        );
        if condition.starts_with("now") {
            let later = format!("{stamps}wait 1m\nassert {}", condition.replace("now", "b"));
            assert_eq!(verdict(later), expected, "stored: {condition}");
        }
    }
}

/// A client that starts `t` and then runs `code`, beside a service that answers `slow` after `answer`.
fn with_deadline(code: &str) -> String {
    format!(
        "name = 'm'\n[time]\nstep = '1s'\n[parameter]\nanswer = '1m'\n[service.s]\ncode = '''\n\
         operation slow\n  wait answer\n  notify caller of done\n'''\n[client.c]\ncopies = 1\ncode = '''\n\
         state\n  t: timer\nbegin: start t for 10s\n{code}\nend: await done\n'''\n"
    )
}

#[test]
fn a_timeout_ends_together_with_its_timer() {
    let waits = [
        "wait left of t",
        "await done within left of t",
        "s.slow within left of t",
    ];
    for wait in waits {
        for before in ["", "wait 0..20s\n"] {
            for clock in ["clock.drift=0", "clock.drift=10%"] {
                let text = with_deadline(&format!("{before}{wait}\nassert t is over"));
                let verdict = check(&text, "assertions", &[clock]).1;
                assert!(verdict.starts_with("proved"), "{before}{wait}: {verdict}");
            }
        }
    }
}

/// The timeout comes 10 s after the first step. The call leaves after 3 to 4 s, and each message takes 1 s.
#[test]
fn a_call_has_only_the_time_that_its_timer_has_left() {
    let text = with_deadline("wait 3s\nok = s.slow within left of t\nassert ok");
    for (delay, safe, violated) in [("none", "5999ms", "6s"), ("1s", "3999ms", "4s")] {
        let delay = format!("network.delay={delay}");
        let verdict = |it| check(&text, "assertions", &[&delay, &format!("answer={it}")]).1;
        assert_eq!([verdict(safe), verdict(violated)], ["proved", "violated"]);
    }
}

#[test]
fn offsets_between_the_extremes_prevent_a_proof() {
    for code in [
        "a = s.time\nassert a is not now + 1s",
        "a = s.time\nwait 5s\nassert now < a + 2s or now > a + 3s",
    ] {
        let verdict = |offset| check(&client(code), "assertions", &[offset]).1;
        assert_eq!(verdict("clock.offset=10s"), "unknown", "{code}");
        assert_eq!(verdict("clock.offset=[0,'1s','3s']"), "violated", "{code}");
        assert_eq!(verdict("clock.offset=[0,'10s']"), "proved", "{code}");
    }
}

#[test]
fn readings_of_two_drifting_clocks_are_not_compared() {
    let text = STAMPS.replace("value = \"service\"", "value = \"client\"")
        + "[clock]\nrate = ['1', '101/100']\n";
    let program = model(&text).unwrap().program;
    let failure = check_program(
        &Fast::default(),
        &program,
        asked(&program),
        &Limits::default(),
    )
    .unwrap_err();
    assert_eq!(failure.cause, Cause::Model);
    assert!(
        failure.message.contains("of which one drifts"),
        "{}",
        failure.message
    );
}

#[test]
fn what_zones_cannot_represent_is_refused() {
    for (code, cause) in [
        (
            "due = now\nloop\n  wait until now >= due\n  due = due + 1s",
            "the same instant again and again",
        ),
        ("d = left of t\nwait d", "`left of` as a value"),
        ("wait until left of t < left of u", "`left of` as a value"),
        ("a = highest of s.time from all", "comparing instants in"),
    ] {
        let error = model(&client(code)).unwrap_err();
        assert!(error.contains(cause), "{error}");
    }
}

/// Three instants are compared with each other, and with readings that have an error of 0 or 1 tick.
#[test]
fn instants_in_ticks_keep_only_the_gaps_that_comparisons_can_measure() {
    let text = include_str!("instant-with-error.toml");
    let (findings, verdict) = check(text, "assertions", &[]);
    assert_eq!(verdict, "proved");
    assert!(findings.statistics.states < 25_000);
    assert_eq!(check(text, "assertions", &["slack=1"]).1, "violated");
}

/// The constructs that the random programs are counted by.
const CONSTRUCTS: [&str; 7] = [
    "now",
    "left of",
    "within left of",
    "offset",
    "jump",
    "gap",
    "send store.ping",
];

/// Half of an offset or jump must not violate what is proved for the whole.
fn covers_smaller_distances(text: &str, zones: &Findings, limits: &Limits) -> Result<(), String> {
    let smaller = text
        .replace("offset = \"2s\"", "offset = [0, \"1s\"]")
        .replace("= \"2s\", times", "= \"1s\", times");
    let proved: CheckSet = zones
        .asked
        .iter()
        .filter(|it| zones.verdict(*it, &[]).is_proof())
        .collect();
    if smaller == text || proved.is_empty() {
        return Ok(());
    }
    let (findings, _) = check_program(&Fast::default(), &model(&smaller)?.program, proved, limits)
        .map_err(|it| it.message)?;
    match findings.violations.keys().next() {
        Some(property) => Err(format!(
            "{property:?} is proved, but violated at half the distance"
        )),
        None => Ok(()),
    }
}

/// How far a program could be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Checked {
    /// It does not load, or has a model error.
    Refused,
    /// It has too many zones. The oracle has confirmed its counterexamples.
    TooLarge,
    /// The oracle agrees, but some verdict is unknown or rests on a bound of the search.
    Inexact,
    /// The oracle agrees, and so does the explored part of the grid.
    PartOfGrid,
    WholeGrid,
}

fn agrees(text: &str) -> Result<Checked, String> {
    let program = match model(text) {
        // Only the general generator may write what a timed model refuses.
        Err(_) if !text.contains("stamps-") => return Ok(Checked::Refused),
        model => model?.program,
    };
    let effort = Effort {
        states: 10_000,
        executions: 10,
        walks: 3,
        ..effort()
    };
    let limits = Limits {
        states: Some(effort.states),
        ..Limits::default()
    };
    let Some(zones) = compare(&program, effort)? else {
        return match check_program(&Fast::default(), &program, asked(&program), &limits) {
            Err(failure) if failure.message.contains("internal error") => Err(failure.message),
            Err(_) => Ok(Checked::Refused),
            Ok(_) => Ok(Checked::TooLarge),
        };
    };
    covers_smaller_distances(text, &zones, &limits)?;
    if !is_exact(&zones) {
        return Ok(Checked::Inexact);
    }
    Ok(if agrees_with_grid(&program, &zones, 30_000)? {
        Checked::WholeGrid
    } else {
        Checked::PartOfGrid
    })
}

#[test]
#[ignore = "slow"]
fn programs_with_instants_agree_with_a_grid_and_with_the_oracle() {
    let results = each_seed(seeds(4, 40), |seed| {
        let text = match seed % 8 {
            7 => random_model::timed_with_instants(seed),
            _ => random_stamps::text(seed),
        };
        let checked = agrees(&text).map_err(|why| format!("{why}\n{text}"))?;
        Ok((checked, CONSTRUCTS.map(|it| text.contains(it))))
    });
    let mut counts = BTreeMap::new();
    for (checked, _) in &results {
        *counts.entry(*checked).or_insert(0) += 1;
    }
    println!("{counts:?}");
    let compared = results.iter().filter(|it| it.0 >= Checked::PartOfGrid);
    assert!(3 * compared.clone().count() >= results.len());
    assert!(counts.get(&Checked::WholeGrid).unwrap_or(&0) >= &results.len().div_ceil(8));
    for (at, construct) in CONSTRUCTS.iter().enumerate() {
        let count = compared.clone().filter(|it| it.1[at]).count();
        println!("{count} with `{construct}`");
        assert!(count >= results.len() / 40, "{construct}");
    }
}
