use fencepost::Property::{DoubleGrant, GrantOverlap, LostUpdate, StaleOverwrite, TokenOrder};
use fencepost::actors::{Report, Verdict};

use super::*;

/// What each kind of fencing leaves violated.
const FENCING: [(&str, &[&str]); 3] = [
    ("off", &["stale-overwrite", "lost-update"]),
    ("on", &["lost-update"]),
    ("reads", &[]),
];

fn parse(flags: &str) -> Options {
    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        options: Options,
    }
    let arguments = ["actor_lock"].into_iter().chain(flags.split_whitespace());
    Flags::try_parse_from(arguments).unwrap().options
}

fn check(flags: &str, skipped: &[&str]) -> Report {
    let system = system(parse(flags)).skip(skipped.iter().copied());
    system
        .assume_no_real_clock()
        .timeout(Limit::Unlimited)
        .check()
        .unwrap()
}

/// Requires that all other properties are proved, except for the tolerated `belief-overlap`.
#[track_caller]
fn assert_violates(flags: &str, violated: &[&str]) {
    let report = check(flags, &[]);
    let unproved = report
        .verdicts()
        .filter(|&(name, verdict)| verdict != Verdict::Proved && name != "belief-overlap");
    assert_eq!(
        Vec::from_iter(unproved.map(|it| it.0)),
        violated,
        "{flags}\n{report}"
    );
    violated.iter().for_each(|it| report.assert_violated(it));
    assert_eq!(report.exit_code(), u8::from(!violated.is_empty()));
}

fn assert_fencing(flags: &str) {
    for (fencing, violated) in FENCING {
        assert_violates(&format!("{flags} --fencing {fencing}"), violated);
    }
}

#[test]
fn the_study_guide_has_the_verdicts_of_its_model_file() {
    assert_fencing("--servers 5 --lease 10 --lockstep --attempts 1");
    assert_fencing("--study-guide");
    let properties = [
        GrantOverlap,
        DoubleGrant,
        TokenOrder,
        StaleOverwrite,
        LostUpdate,
    ];
    for (fencing, violated) in FENCING {
        let checker = fencepost::Checker::from_catalogue("study-guide").unwrap();
        let checker = properties
            .into_iter()
            .fold(checker, fencepost::Checker::property);
        let report = checker.set("resource.fencing", fencing).run().unwrap();
        for property in properties {
            if violated.contains(&property.name()) {
                report.assert_violated(property);
            } else {
                report.assert_holds(property);
            }
        }
    }
}

#[test]
fn the_flag_for_the_study_guide_only_changes_defaults() {
    let report = |flags: &str| check(&format!("{flags} --servers 1"), &[]).to_string();
    assert_eq!(
        report("--study-guide"),
        report("--lease 10 --attempts 1 --no-server-pauses")
    );
    assert_eq!(parse("--study-guide").config.servers, 5);
    assert_eq!(parse("--study-guide --attempts 2").config.attempts, 2);
}

/// Counted work. A row of `work.tsv` may move by a tenth.
#[test]
#[ignore = "slow"]
fn the_searches_visit_as_many_states_as_the_table_says() {
    for row in include_str!("work.tsv").lines().skip(1) {
        let [flags, skipped, code, states] = Vec::from_iter(row.split('\t'))[..] else {
            panic!("malformed row: {row}");
        };
        let report = check(flags, &Vec::from_iter(skipped.split_whitespace()));
        assert_eq!(report.exit_code().to_string(), code, "{row}\n{report}");
        let states: usize = states.parse().unwrap();
        assert!(
            10 * report.states().abs_diff(states) <= states,
            "{row}\nhas moved to {} states",
            report.states()
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_reduction_changes_no_verdict() {
    for (fencing, _) in FENCING {
        for size in ["--study-guide --servers 3", "--servers 2 --attempts 1"] {
            let flags = format!("{size} --fencing {fencing}");
            let full = system(parse(&flags)).assume_no_real_clock().no_reductions();
            let (reduced, full) = (check(&flags, &[]), full.check().unwrap());
            assert!(reduced.verdicts().eq(full.verdicts()), "{reduced}\n{full}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_second_attempt_changes_no_verdict() {
    assert_fencing("");
    assert_fencing("--servers 5 --lease 10 --lockstep");
}

#[test]
#[ignore = "slow"]
fn lockstep_agrees_with_the_full_search_of_three_servers_and_one_attempt() {
    assert_fencing("--servers 3 --lease 10 --attempts 1 --lockstep");
    assert_fencing("--servers 3 --lease 10 --attempts 1 --no-server-pauses");
}

/// A failed attempt raises the counter of one server, so two majorities can have the same highest count.
#[test]
#[ignore = "slow"]
fn tokens_do_not_fence_after_a_split_vote() {
    let others = [
        "grant-overlap",
        "double-grant",
        "belief-overlap",
        "stale-overwrite",
        "lost-update",
    ];
    check("--fencing reads --servers 3 --pauses 0", &others).assert_violated("token-order");
    assert_violates(
        "--fencing reads --servers 3 --attempts 1",
        &["token-order", "stale-overwrite", "lost-update"],
    );
}

#[test]
fn two_clients_work_at_once_only_after_a_pause() {
    let with = |pauses| {
        check(
            &format!("--fencing reads --attempts 1 --pauses {pauses}"),
            &[],
        )
    };
    with(0).assert_proved("belief-overlap");
    with(1).assert_violated("belief-overlap");
    with(1).assert_passed();
}

#[test]
fn two_servers_can_give_equal_tokens() {
    let report = check("--fencing reads --servers 2 --attempts 1", &[]);
    report.assert_violated("token-order");
    report.assert_violated("lost-update");
}

/// Each quorum raises both counters, so the fence refuses every older grant. But a client also acts on two leases
/// that never ran at the same time, on either attempt.
#[test]
#[ignore = "slow"]
fn a_write_without_a_quorum_is_not_charged_to_an_earlier_grant() {
    let others = [
        "grant-overlap",
        "double-grant",
        "belief-overlap",
        "token-order",
        "lost-update",
    ];
    let report = check("--fencing reads --servers 2 --pauses 1", &others);
    assert_eq!(report.exit_code(), 3, "{report}");
    assert!(report.to_string().contains("without a quorum"), "{report}");
}

/// Four messages lead from a grant to its write: `Granted`, `Read`, `Value` and `Write`. The rival can write in the
/// tick in which the lease expires. So the lock is safe exactly if `4 * delay + pause < lease`.
#[test]
fn the_verdict_changes_at_the_longest_safe_pause_and_delay() {
    for (safe, too_long) in [
        ("--pause 9", "--pause 10"),
        ("--pause 0 --delay 2", "--pause 0 --delay 3"),
        ("--delay 1 --pause 5", "--delay 1 --pause 6"),
    ] {
        let bounds = "--lease 10 --attempts 1 --pauses 1 --no-server-pauses";
        assert_violates(&format!("{bounds} {safe}"), &[]);
        assert_violates(
            &format!("{bounds} {too_long}"),
            &["stale-overwrite", "lost-update"],
        );
    }
}

#[test]
fn a_server_that_grants_while_held_is_found_although_the_fence_holds() {
    let flags = "--attempts 1 --pauses 0 --fencing reads --grant-while-held";
    assert_violates(flags, &["grant-overlap", "double-grant"]);
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn a_stopped_process_overwrites_unless_it_is_fenced() {
    use std::io::{BufRead, BufReader, pipe};
    use std::{env, process, sync::mpsc::channel, thread};

    // The nodes are copies of this test.
    if env::var_os("ACTOR_LOCK_NODE").is_some() {
        assert_eq!(spawn::run_node().unwrap(), process::ExitCode::SUCCESS);
        return;
    }
    for (fencing, answer) in [("off", "Written"), ("on", "Rejected")] {
        let mut node = process::Command::new(env::current_exe().unwrap());
        node.args(["a_stopped_process_overwrites", "--ignored", "--nocapture"]);
        let (reader, writer) = pipe().unwrap();
        node.env("ACTOR_LOCK_NODE", "1").stderr(writer);
        let config = parse(&format!(
            "--servers 5 --attempts 1 --lease 5 --work 4 --fencing {fencing}"
        ))
        .config;
        let (log, lines) = channel();
        thread::spawn(move || {
            BufReader::new(reader)
                .lines()
                .try_for_each(|it| log.send(it.unwrap()))
        });
        let starter = thread::spawn(move || spawn::start_all(config, &mut node));
        let rest_of = |start: &str| loop {
            let line: String = lines.recv_timeout(120 * TICK).expect(start);
            if let Some(rest) = line.strip_prefix(start) {
                break rest.to_owned();
            }
        };
        let pid = rest_of("A listens").rsplit(' ').next().unwrap().to_owned();
        let signal = |name| {
            let kill = format!("kill -{name} {pid}");
            assert!(
                process::Command::new("sh")
                    .args(["-c", &kill])
                    .status()
                    .unwrap()
                    .success()
            );
        };

        rest_of("A receives Value");
        signal("STOP");
        let first = rest_of("resource receives Write");
        signal("CONT");
        assert_eq!(first, r#"(2, "B")"#);
        assert_eq!(rest_of("A receives "), answer);
        for mut child in starter.join().unwrap().unwrap() {
            assert!(child.wait().unwrap().success());
        }
    }
}
