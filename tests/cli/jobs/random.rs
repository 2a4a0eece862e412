//! Random jobs have the same harms in each row as in the [`reference`](super::reference) checker, and as in their translation.

use fencepost_job::{Fault, Job};
use fencepost_test_support::random_jobs;
use fencepost_test_support::rng::{each_seed, seeds};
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

fn parse(jobs: &str) -> Option<Vec<Job>> {
    fencepost_job::parse(&Vec::from_iter(jobs.split(" | "))).ok()
}

fn design(seed: u64) -> (String, usize) {
    random_jobs::design(seed, &|text| Some(parse(text)?.last()?.steps.len()))
}

/// Accepted harms need no fix, whose search would take most of the time.
fn options(workers: usize) -> String {
    let accepted = HARMS.join(" --accept ");
    format!("--clients {workers} --max-states {PRODUCT_STATES} --accept {accepted}")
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
    let run = json(jobs, &options(workers));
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

/// The harms of the design, unless its translation is too large.
fn compare_with_translation(jobs: &str, workers: usize) -> Result<Option<Vec<String>>, String> {
    let [own, translated] =
        ["", "--no-reductions"].map(|more| json(jobs, &format!("{} {more}", options(workers))));
    let rows = |run: &Value| run["job"]["rows"].as_array().unwrap().clone();
    if translated["complete"] == false
        || rows(&translated).iter().any(|row| row["undecided"] == true)
    {
        return Ok(None);
    }
    let harms = |run: &Value| Vec::from_iter(rows(run).iter().map(|row| row["harms"].clone()));
    if violated(&own) != violated(&translated) || harms(&own) != harms(&translated) {
        let (own, translated) = (harms(&own), harms(&translated));
        return Err(format!(
            "`{jobs}` with {workers} workers has {own:?}, but its translation {translated:?}"
        ));
    }
    Ok(Some(violated(&own).into_iter().map(String::from).collect()))
}

#[test]
#[ignore = "slow"]
fn random_jobs_have_the_harms_of_their_translation() {
    let harms = each_seed(seeds(QUICK, FULL), |seed| {
        // The comparison with the reference has the first seeds.
        let (jobs, workers) = design(FULL + seed);
        compare_with_translation(&jobs, workers)
    });
    let too_large = harms.iter().filter(|harms| harms.is_none()).count();
    assert!(too_large <= 1 + harms.len() / 4, "{too_large} are left out");
}

#[test]
fn keys_deadlock_as_in_the_translation() {
    let circle =
        "on request: lock a; lock b | on request: lock b; lock c | on request: lock c; lock a";
    let guarded =
        "on request: lock outer; lock a; lock b; write x | on request: lock outer; lock b; lock a";
    for (jobs, workers, deadlocks) in [(circle, 2, false), (circle, 3, true), (guarded, 2, true)] {
        let harms = compare_with_translation(jobs, workers).unwrap().unwrap();
        assert_eq!(harms.contains(&"stuck-lock".to_owned()), deadlocks);
    }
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
