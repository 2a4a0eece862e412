//! On seeded random models, `margin` and `sweep` agree with `check` at every value.

use fencepost_test_support::rng::{Rng, each_seed, seeds};
use serde_json::Value;

use crate::process::{directory_with, outcome, run_in};

const LONGEST_PAUSE: i64 = 5;

/// A lease and a store. The job may lack a rival, a fence or a write, and may go on without the lock.
fn model(rng: &mut Rng) -> String {
    let top = rng.one(&[
        "",
        "",
        "",
        "accept = ['stale-overwrite']",
        "accept = ['lost-update', 'false-rejection']",
        "require = ['unlocked-write']",
        "require = ['belief-overlap', 'stale-overwrite']",
    ]);
    let fence = rng.one(&["", "refuse if token < seen\n  seen = token"]);
    let write = rng.one(&["write value", "write value blind"]);
    let take = rng.one(&[
        "retry token = lock.acquire",
        "retry token = lock.acquire",
        "token = lock.acquire\nif token is none\n  stop",
        "token = lock.acquire\nif token is none\n  anyway: db.force\n  stop",
    ]);
    let save = rng.one(&[
        "save: db.put(token)",
        "save: db.put(token)\nwait 2",
        "wait 2\nsave: db.put(token)",
        "check: if not db.is-seen(token)\n  save: db.put(token)",
        "check: if db.is-seen(token)\n  save: db.put(token)",
    ]);
    let (ttl, copies) = (3 + rng.below(4), rng.one(&[1, 2, 2, 2, 2]));
    let release = rng.one(&["", "lock.release"]);
    format!(
        "name = 'm'\n{top}\n[service.lock]\nuse = 'library/lock'\nttl = {ttl}\n\
         [service.db]\ncode = '''\nstate\n  value: data\n  seen: counter\n\
         operation get\n  read value\n\
         operation is-seen(token: counter)\n  refuse if token > seen\n\
         operation force\n  write value blind\n\
         operation put(token: counter)\n  {fence}\n  {write}\n'''\n\
         [client.job]\ncopies = {copies}\ncode = '''\ntake: want\n{take}\nhold with token\n\
         load: db.get\n{save}\nfree: drop\n{release}\n'''\n\
         [adversary]\npauses = {{ count = 1, length = 1 }}\n"
    )
}

/// The exit codes of `check`, by the length of the pause.
fn compare(text: &str) -> Result<Vec<i32>, String> {
    let directory = directory_with(&[("m.toml", text)]);
    let run = |line: String| outcome(&run_in(&directory, &line));
    let json = |line| {
        let (_, report) = run(line);
        serde_json::from_str::<Value>(&report).map_err(|_| format!("{report}\n{text}"))
    };
    let margin = json(format!(
        "margin m.toml pause --from 1 --to {LONGEST_PAUSE} --format json"
    ))?;
    let sweep = json(format!(
        "sweep m.toml pause=1..{LONGEST_PAUSE} --format json"
    ))?;
    let mut codes = Vec::new();
    for (pause, cell) in (1..).zip(sweep["cells"].as_array().unwrap()) {
        let (code, report) = run(format!("check m.toml --set pause={pause}"));
        // The pause is monotone, so a verdict reaches to the next interval, and the first one down to 1.
        let intervals = margin["intervals"].as_array().unwrap();
        let interval = intervals
            .iter()
            .rfind(|interval| interval["from"].as_i64() <= Some(pause))
            .or(intervals.first());
        let of_margin = match interval.map(|interval| interval["verdict"].as_str().unwrap()) {
            Some("safe") => 0,
            Some("violated") => 1,
            _ => 3,
        };
        let of_sweep = match cell["kind"].as_str().unwrap() {
            "clean" => 0,
            "unknown" => 3,
            _ => 1,
        };
        // A cell shows a stale write or a lost update even if it is tolerated.
        let shows_tolerated = of_sweep == 1 && report.contains("tolerated");
        if of_margin != code || (of_sweep != code && !shows_tolerated) {
            return Err(format!(
                "pause {pause}: margin {of_margin}, sweep {of_sweep}\n{report}\n{text}"
            ));
        }
        codes.push(code);
    }
    Ok(codes)
}

#[test]
#[ignore = "slow"]
fn margin_and_sweep_agree_with_check_and_a_longer_pause_ends_no_failure() {
    let all = each_seed(seeds(16, 400), |seed| {
        let text = model(&mut Rng::new(seed));
        let codes = compare(&text)?;
        if codes
            .iter()
            .skip_while(|code| **code != 1)
            .any(|code| *code != 1)
        {
            return Err(format!("{codes:?}\n{text}"));
        }
        Ok(codes)
    });
    for code in [0, 1, 3] {
        assert!(all.iter().flatten().any(|other| *other == code), "{code}");
    }
}
