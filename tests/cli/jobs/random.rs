//! Random jobs have the same harms in each row as in the [`reference`](super::reference) checker.

use fencepost_job::{Fault, Job};
use fencepost_test_support::rng::{Rng, each_seed, seeds};
use serde_json::Value;

use super::reference::{Harms, Search};
use super::{json, texts, violated};

const HARMS: [&str; 7] = [
    "duplicate-effect",
    "lost-update",
    "lost-work",
    "stale-cache",
    "stale-decision",
    "stale-overwrite",
    "stuck-lock",
];

/// The reference visits this many states in search of a harm that the product lacks.
const STATES: usize = 8_000;
/// And up to this many for a harm that the product has.
const MAX_STATES: usize = 256_000;
/// A design with more states in the product is left out, because a few with three workers would take minutes.
const PRODUCT_STATES: usize = 50_000;

const QUICK: u64 = 20;
const FULL: u64 = 200;

fn lock(rng: &mut Rng, trigger: &str) -> String {
    let own = match trigger {
        "schedule" => String::new(),
        other => format!(" per {other}"),
    };
    format!(
        "{}lock{}{}",
        rng.one(&["", "", "try "]),
        rng.one(&["", "", "", " k", " k", &own]),
        rng.one(&["", "", "", " in database"])
    )
}

fn operation(rng: &mut Rng, trigger: &str) -> String {
    let rows = rng.one(&["a", "a", "a", "b", "b", "a, b", "c"]);
    match rng.below(20) {
        0 => lock(rng, trigger),
        1 => rng.one(&["unlock", "unlock", "unlock k"]).to_owned(),
        2..=6 => read(rng, rows),
        7..=10 => {
            let condition = rng.one(&["", "", "", " if unchanged", " if unchanged", " with token"]);
            format!("write {rows}{condition}")
        }
        11 | 12 => format!("{} {rows}", rng.one(&["insert", "increment", "decrement"])),
        13 | 14 => format!("{} {rows}", rng.one(&["delete", "ensure"])),
        15 | 16 => rng.one(&["skip if done", "mark done", "claim"]).to_owned(),
        17 | 18 => format!(
            "{} x{}",
            rng.one(&["call", "publish"]),
            rng.one(&["", " with key"])
        ),
        _ => rng
            .one(&["fill cache", "fill cache", "delete cache"])
            .to_owned(),
    }
}

fn read(rng: &mut Rng, rows: &str) -> String {
    format!(
        "read {}{rows}{}",
        rng.one(&["", "", "", "pending "]),
        rng.one(&["", "", "", "", " from replica", " with token"])
    )
}

fn parse(jobs: &str) -> Option<Vec<Job>> {
    fencepost_job::parse(&Vec::from_iter(jobs.split(" | "))).ok()
}

/// Adds a job of up to `steps` steps to the text, which is empty or ends with a separator.
fn add_job(rng: &mut Rng, text: &mut String, steps: usize, nests_locks: bool) {
    let trigger = rng.one(&["request", "message", "schedule"]);
    *text += &format!("on {trigger}: ");
    let mut extend = |separator: &str, words: &str| {
        let separator = if text.ends_with(": ") { "" } else { separator };
        let longer = format!("{text}{separator}{words}");
        let jobs = parse(&longer).unwrap_or_default();
        // An `unlock` may exceed the length, or few jobs would have one.
        let fits = (jobs.last()).is_some_and(|job| job.steps.len() <= steps || words == "unlock");
        if fits {
            *text = longer;
        }
        fits
    };
    if nests_locks {
        for _ in 0..2 {
            while !extend("; ", rng.one(&["lock", "lock k", "lock m"])) {}
        }
    } else if steps > 2 && rng.once_in(2) {
        extend("; ", &lock(rng, trigger));
    }
    // Most harms follow from a read, so most jobs that have room begin with one.
    if steps > 1 && !rng.once_in(3) {
        let rows = rng.one(&["a", "b", "a, b"]);
        extend("; ", &read(rng, rows));
    }
    let mut missing = 2 + rng.below(4);
    for _ in 0..20 {
        let separator = rng.one(&["; ", "; ", " and "]);
        if missing > 0 && extend(separator, &operation(rng, trigger)) {
            missing -= 1;
        }
    }
    while !rng.once_in(4) && extend("; ", "unlock") {}
}

/// The jobs, separated by ` | `, and the number of workers. More of either get shorter jobs.
fn design(seed: u64) -> (String, usize) {
    let (mut rng, mut text) = (Rng::new(seed), String::new());
    let (workers, lengths, nests_locks): (_, &[usize], _) = match rng.below(16) {
        0..=4 => (2, &[5], false),
        5..=7 => (2, &[4, 3], false),
        8..=10 => (2, &[5, 2], false),
        11 => (2, &[3, 2, 2], false),
        12 => (3, &[3, 1], false),
        13 => (3, &[2, 2, 1], false),
        14 => (2, &[4, 3], true),
        _ => (3, &[2, 2, 2], true),
    };
    for steps in lengths {
        if !text.is_empty() {
            text += " | ";
        }
        add_job(&mut rng, &mut text, *steps, nests_locks);
    }
    (text, workers)
}

/// `words` are a value of `only-fault`.
fn faults(words: &str) -> Vec<Fault> {
    let is_named = |fault: &Fault| words.split(',').any(|word| word == fault.word());
    Vec::from_iter(Fault::ALL.into_iter().filter(is_named))
}

/// The harms that the reference finds. `claimed` only decides how long it searches.
fn reference(jobs: &str, workers: usize, faults: &[Fault], claimed: &Harms<'_>) -> Harms<'static> {
    let mut search = Search::new(&parse(jobs).unwrap(), workers, faults);
    let mut states = STATES;
    loop {
        search.extend_to(states);
        if claimed.is_subset(search.harms()) || states >= MAX_STATES {
            return search.harms().clone();
        }
        states *= 2;
    }
}

/// The harms of the design under all faults, unless it is too large. An error says what is wrong with the product's report.
fn compare(jobs: &str, workers: usize) -> Result<Option<Harms<'static>>, String> {
    // Accepted harms need no fix, whose search would take most of the time.
    let accepted = HARMS.join(" --accept ");
    let options = format!("--clients {workers} --max-states {PRODUCT_STATES} --accept {accepted}");
    let run = json(jobs, &options);
    if run["complete"] == false {
        return Ok(None);
    }
    let cell = |faults: &[Fault], found: Vec<&str>| {
        let found = Harms::from_iter(found);
        let expected = reference(jobs, workers, faults, &found);
        if expected == found {
            Ok(expected)
        } else {
            Err(format!(
                "`{jobs}` with {workers} workers and {faults:?} has {found:?}, but {expected:?} in the reference"
            ))
        }
    };
    for row in run["job"]["rows"].as_array().unwrap() {
        let words = row["only_fault"].as_str().unwrap();
        cell(&faults(words), texts(&row["harms"]))?;
    }
    let lacks_timeline = |property: &&Value| {
        property["verdict"] == "violated" && !property["counterexample"]["timeline"].is_array()
    };
    if let Some(property) = run["properties"]
        .as_array()
        .unwrap()
        .iter()
        .find(lacks_timeline)
    {
        return Err(format!("`{jobs}` has no timeline for {}", property["name"]));
    }
    cell(&Fault::ALL, violated(&run)).map(Some)
}

#[test]
#[ignore = "slow"]
fn random_jobs_have_the_harms_of_the_reference() {
    let seeds = seeds(QUICK, FULL);
    let required: &[&str] = match (seeds.start, seeds.end) {
        (0, FULL..) => &HARMS,
        (0, QUICK..) => &["stale-decision"],
        _ => &[],
    };
    let harms = each_seed(seeds, |seed| {
        let (jobs, workers) = design(seed);
        compare(&jobs, workers)
    });
    let too_large = harms.iter().filter(|harms| harms.is_none()).count();
    assert!(too_large <= 1 + harms.len() / 5, "{too_large} are left out");
    let seen = Harms::from_iter(harms.into_iter().flatten().flatten());
    assert!(required.iter().all(|harm| seen.contains(harm)), "{seen:?}");
}

#[test]
fn the_reference_has_the_harms_that_follow_from_the_definition() {
    let has = |jobs: &str, workers, words, harms: &[&str]| {
        let harms = Harms::from_iter(harms.iter().copied());
        let found = reference(jobs, workers, &faults(words), &harms);
        assert_eq!(found, harms, "`{jobs}` with {workers} workers and {words}");
    };
    let stale = &["stale-decision"];

    // Both read before either inserts, which the lock prevents while it holds.
    let booking = "on request: lock; read seats; insert seats; unlock";
    has(booking, 2, "none", &[]);
    has(booking, 2, "lost-lock", stale);

    // Each job misses only the one before it, so the circle takes all three.
    let circle = "on request: read a; insert b | on request: read b; insert c | on request: read c; insert a";
    has(circle, 2, "none", &[]);
    has(circle, 3, "none", stale);

    // The insert misses the other job, which is harmless unless that has changed `child` in another way.
    let child = "on request: read parent; insert child | on request: delete parent";
    has(&format!("{child} and delete child"), 2, "none", stale);
    has(&format!("{child} and insert child"), 2, "none", &[]);

    // Two copies differ only if a third worker writes between their reads.
    let index = "on request: read row; write index | on request: write row";
    has(index, 2, "none", &[]);
    has(index, 3, "none", stale);

    // The key outlives the crash, so the next attempt acknowledges the message.
    let webhook = "on message: try lock per message; call provision with key; unlock";
    has(webhook, 2, "lost-answer", &[]);
    has(webhook, 2, "crash", &["lost-work"]);
}
