//! The default timeline with `--storage`: short, in the user's terms, and in the order that a person would draw.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use super::stateright::last_step;
use crate::process::{check_text, command, field, run, stdout, words};
use crate::server::Server;

const LOCKS: [&str; 16] = [
    "chubby",
    "consul",
    "dynamodb-lock-client",
    "etcd-election",
    "etcd-mutex",
    "hazelcast-fenced-lock",
    "kubernetes-lease",
    "lease",
    "postgres-locks",
    "redis-failover",
    "redis-raft",
    "redis-single",
    "redisson",
    "redlock",
    "shedlock",
    "zookeeper",
];

/// The lines from the titles to the mark. The check is stopped there, before it fills its table of faults.
fn timeline(arguments: &str) -> Vec<String> {
    let mut check = command(&words(&format!("check {arguments}")));
    let mut check = check.stdout(Stdio::piped()).spawn().unwrap();
    let output = BufReader::new(check.stdout.take().unwrap());
    let mut lines = Vec::new();
    let all = output.lines().map(Result::unwrap);
    for line in all.skip_while(|line| !line.starts_with("time ")) {
        lines.push(line);
        if lines[lines.len() - 1].contains("<--") {
            break;
        }
    }
    let _ = check.kill();
    check.wait().unwrap();
    assert!(lines.join("\n").contains("<--"), "{arguments}: {lines:?}");
    lines
}

/// The cells of each line below the titles.
fn rows(lines: &[String]) -> Vec<Vec<String>> {
    let widths = Vec::from_iter(lines[1].split("  ").map(|rule| rule.len() + 2));
    let cells = |line: &String| {
        let mut rest = line.chars();
        let cell = |width: &usize| String::from_iter(rest.by_ref().take(*width));
        Vec::from_iter(widths.iter().map(cell).map(|text| text.trim().to_owned()))
    };
    lines[2..].iter().map(cells).collect()
}

#[track_caller]
fn assert_one_story(arguments: &str) -> String {
    let lines = timeline(arguments);
    let text = format!("{arguments}\n{}", lines.join("\n"));
    assert_eq!(words_of(&lines[0])[..3], ["time", "A", "B"], "{text}");
    assert!(lines.len() <= 16, "{text}");
    assert!(
        lines.iter().all(|line| line.chars().count() <= 100),
        "{text}"
    );
    for detail in ["worker", "main", " = ", "is at", "goes on", "store.row"] {
        assert!(!lines[2..].join("\n").contains(detail), "{text}");
    }
    let rows = rows(&lines);
    let times = rows.iter().map(|row| &row[0]);
    let times = Vec::from_iter(times.filter(|time| time.ends_with('s')));
    assert!(
        times.array_windows().all(|[one, next]| one != next),
        "{text}"
    );
    let first_holder = rows.iter().find_map(|row| {
        row.iter()
            .position(|cell| cell.starts_with("takes the lock"))
    });
    let last = &rows[rows.len() - 1][first_holder.unwrap()];
    assert!(last.contains("write") || last.contains("call"), "{text}");
    text
}

fn words_of(line: &str) -> Vec<&str> {
    line.split_whitespace().collect()
}

#[test]
fn a_failover_promotes_a_replica() {
    let story = assert_one_story("redis-failover --storage sql");
    let (_, after_crash) = story.split_once("server 1 crashes").unwrap();
    assert!(
        after_crash.contains("server 2 becomes the primary"),
        "{story}"
    );
}

#[test]
fn a_pause_clearly_outlasts_the_lease_and_its_client_writes_last() {
    assert_eq!(
        timeline("lease --storage sql").join("\n"),
        "\
time      A                 B               lock service       resource
--------  ----------------  --------------  -----------------  -------------------
0 s       takes the lock                    held by A
10 ms     reads ''                                             ''
20 ms     pauses for ~35 s
30 s      zzz                               A's lease expires
35 s      zzz               takes the lock  held by B
35.01 s   zzz               reads ''                           ''
35.02 s   zzz               writes 'B'                         'B'
35.025 s  resumes
35.03 s   writes 'A'                        held by B          'A' <-- lost update"
    );
}

#[test]
#[ignore = "slow"]
fn every_lock_tells_one_story_with_every_storage() {
    for lock in LOCKS {
        for storage in ["sql", "s3", "api"] {
            assert_one_story(&format!("{lock} --storage {storage}"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn other_faults_and_long_waits_have_rows() {
    for (lock, setting, rows) in [
        (
            "redisson",
            "only-fault=lost-messages",
            ["2 renewals lost", "works for"],
        ),
        (
            "hazelcast-fenced-lock",
            "only-fault=lost-messages",
            ["renewals lost", "last of 11 writes"],
        ),
        (
            "redlock",
            "only-fault=restart",
            ["server 1 restarts", "forgets"],
        ),
        (
            "postgres-locks",
            "only-fault=crash",
            ["crashes", "its write arrives"],
        ),
        (
            "redisson",
            "only-fault=late-request",
            ["for the storage", "releases the lock"],
        ),
        ("etcd-mutex", "pause=7s", ["resumes", "works for"]),
        (
            "chubby",
            "pause=100s",
            ["A's lease expires", "lock delay of 60 s"],
        ),
        (
            "kubernetes-lease",
            "pause=100s",
            ["15 s for the lock", "held by B"],
        ),
    ] {
        let text = assert_one_story(&format!("{lock} --storage sql --set {setting}"));
        assert!(rows.iter().all(|row| text.contains(row)), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_lease_that_a_clock_jump_ends_on_one_server_has_a_row() {
    let jump = "clock.redis.jump={ahead=\"20s\",times=1}";
    let text = timeline(&format!("redlock --storage sql --set pause=0 --set {jump}")).join("\n");
    for row in ["clock jumps", "lease expires on server", "believes it has"] {
        assert!(text.contains(row), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn the_cause_names_a_long_job_and_does_not_blame_the_holder() {
    for (options, sentence) in [
        (
            "lease --storage sql --set pause=0 --set work=40s",
            "A's job takes",
        ),
        (
            "redisson --storage sql --fencing on",
            "without the lock, arrives between",
        ),
    ] {
        let report = stdout(&run(&format!("check {options} --property lost-update")));
        assert!(
            field(&report, "Cause").unwrap().contains(sentence),
            "{report}"
        );
    }
}

#[test]
fn the_rows_of_ones_own_model_do_not_depend_on_its_names() {
    let model = "format = 9\nname = 'm'\n[storage]\n[time]\nstep = '10ms'\n\
        [service.gate]\ncode = '''\nstate\n  key: grant\n\
        operation alpha\n  refuse unless key is nobody\n  key = caller for 3s\n\
        operation beta\n  refuse unless key is caller\n  key = caller for 3s\n'''\n\
        [service.store]\nuse = 'library/sql'\nfencing = 'off'\n\
        [client.app]\ncopies = 2\ncode = '''\nwait any\none: want\nretry gate.alpha\nhold\n\
        two: gate.beta\nwork-on-storage\nthree: drop\n'''\n\
        [adversary]\npauses = { count = 1, length = 'any' }\n";
    let report = stdout(&check_text(model, &["--property", "lost-update"]));
    for row in ["takes the lock", "renews the lease", "A's lease expires"] {
        assert!(report.contains(row), "{report}");
    }
    assert!(
        !report.contains("alpha") && !report.contains("beta"),
        "{report}"
    );
    let verbose = stdout(&check_text(
        model,
        &["--property", "lost-update", "--verbose"],
    ));
    assert!(verbose.contains("acquires via alpha"), "{verbose}");
}

#[test]
#[ignore = "slow"]
fn the_timeline_is_the_same_with_any_number_of_threads() {
    let [one, four] =
        [1, 4].map(|count| timeline(&format!("zookeeper --storage sql --threads {count}")));
    assert_eq!(one, four);
}

#[test]
#[ignore = "slow"]
fn a_link_to_the_timed_counterexample_of_0_10_still_opens() {
    let explore = "explore lease --variant unfenced --addr 127.0.0.1:0";
    let server = Server::launch(command(&words(explore)));
    assert_eq!(
        last_step(server.addr, "0/0/0/1/1/3/0/2/0/1/1/0/1/1", "action"),
        "[30 s] B's main writes: accepted [violates lost-update]"
    );
}

#[test]
#[ignore = "slow"]
fn a_slow_storage_is_named_in_the_heading_and_the_cause() {
    let report = stdout(&run(
        "check lease --storage api --set only-fault=late-request",
    ));
    assert!(report.contains("faults: only message delays"), "{report}");
    let cause = field(&report, "Cause").unwrap();
    assert!(cause.contains(" for the storage."), "{report}");
}

/// The cause of a check, all of whose times are in its timeline.
#[track_caller]
fn cause_with_shown_times(arguments: &str) -> String {
    let report = stdout(&run(&format!("check {arguments}"))).replace('\u{a0}', " ");
    let cause = field(&report, "Cause").expect(&report);
    let (timeline, _) = report.split_once("Browse it").expect(&report);
    for [before, number, unit] in words_of(&cause).array_windows() {
        if ["at", "from", "to"].contains(before) && number.parse::<f64>().is_ok() {
            let time = format!("{number} {}", unit.trim_end_matches([',', '.']));
            let is_shown = [format!("\n{time} "), format!(" {time}")];
            assert!(
                is_shown.iter().any(|text| timeline.contains(text)),
                "{time}: {report}"
            );
        }
    }
    cause
}

#[test]
#[ignore = "slow"]
fn the_cause_names_what_does_the_harm_at_the_times_of_the_timeline() {
    for (arguments, part) in [
        (
            "postgres-locks --storage sql --set pooled=true",
            "a pooler in transaction mode can lend the holder's session to another client. A's `take` replaces B's lease.",
        ),
        (
            "redis-single --storage api --set ttl=30s --set work=45s",
            "A's job takes ~35 s.",
        ),
        ("redis-failover --storage sql", "Server 1 crashes"),
        (
            "consul --storage sql --set only-fault=lost-messages",
            "A's lease expires at",
        ),
        (
            "etcd-mutex --storage sql --set only-fault=lost-messages",
            "A's lease expires at",
        ),
    ] {
        let cause = cause_with_shown_times(arguments);
        assert!(cause.contains(part), "{cause}");
    }
}
