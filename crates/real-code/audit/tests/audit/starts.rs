//! Profiles that map the start of a hold to a plain `hold`.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};
use fencepost_audit::{History, Profile};

use crate::profiles::{Log, files_with, finding, python, verdict};

const RULES: &str = "restart = 'booting'
rule = [
    { match = 'became leader', op = 'hold' },
    { match = 'still leader', op = 'hold' },
    { match = 'stepped down', op = 'drop' },
    { match = 'lost the lease', op = 'lost' },
    { match = 'waiting', op = 'idle' },
]";
const UP: &str = "became leader";
const STILL: &str = "still leader";
const DOWN: &str = "stepped down";

fn history(kind: &str, rules: &str, logs: [Log<'_>; 2]) -> History {
    let profile = Profile::parse("own", &format!("kind = '{kind}'\n{rules}")).unwrap();
    let [first, second] =
        logs.map(|log| String::from_iter(log.iter().map(|(at, line)| python(*at, line) + "\n")));
    files_with(Some(&profile), &[("a", &first), ("b", &second)])
}

#[test]
fn a_clean_handover_passes_and_an_overlap_fails() {
    let without_idle = RULES.replace("'idle'", "'skip'");
    let leaders: [Log<'_>; 5] = [
        &[(0, "starting"), (1, UP), (20, DOWN)],
        &[(1, UP), (20, "lost the lease"), (50, "work")],
        &[(1, UP), (1, UP), (20, DOWN)],
        &[(1, UP), (5, STILL), (20, DOWN)],
        &[(1, UP), (20, DOWN), (45, UP), (50, DOWN)],
    ];
    for (kind, rules) in [
        ("election", RULES),
        ("election", &without_idle),
        ("task", RULES),
    ] {
        for leader in leaders {
            for earlier in ["starting", "waiting"] {
                for (takeover, expected) in [(25, NotSeen), (15, Violated)] {
                    let standby = [(0, earlier), (9, earlier), (takeover, UP), (40, DOWN)];
                    let history = history(kind, rules, [leader, &standby]);
                    assert_eq!(verdict(&history), expected, "{kind} {leader:?} {standby:?}");
                }
            }
        }
    }
}

#[test]
fn a_leader_without_an_end_holds_until_its_restart() {
    let standby = [(0, "starting"), (25, UP), (40, DOWN)];
    let cases: [(Log<'_>, _); 4] = [
        (&[(1, UP), (10, "work")], NotSeen),
        (&[(1, UP), (30, "work")], Possible),
        (&[(1, UP), (12, "booting"), (45, UP), (50, DOWN)], NotSeen),
        (&[(1, UP), (45, STILL)], Violated),
    ];
    for (leader, expected) in cases {
        let history = history("election", RULES, [leader, &standby]);
        assert_eq!(verdict(&history), expected, "{leader:?}");
    }
}

#[test]
fn a_line_that_holders_repeat_is_no_start() {
    let leader = [(1, UP), (5, STILL), (20, DOWN)];
    let standby = [(9, "work"), (25, STILL), (40, DOWN)];
    let repeated = history("election", RULES, [&leader, &standby]);
    assert_eq!(verdict(&repeated), Possible);
    assert!(finding(&repeated).contains(r#"`op = ["idle", "hold"]`"#));

    let explicit = RULES.replacen("'hold'", "['idle', 'hold']", 1);
    let unrepeated = history("election", &explicit, [&[(1, UP), (20, DOWN)], &standby]);
    assert_eq!(verdict(&unrepeated), Possible);
    assert!(finding(&unrepeated).ends_with("may be as early as b:1"));
}
