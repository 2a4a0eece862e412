//! Random jobs, with every kind of step.
//!
//! Jobs that are built from random steps are mostly unsafe. Half of the designs are therefore
//! safe patterns with one or two edits, which are often safe or nearly safe.

use crate::rng::Rng;

/// The number of steps in the last of some jobs, or `None` if they are invalid.
type CountSteps = dyn Fn(&str) -> Option<usize>;

const TRIGGERS: [&str; 7] = [
    "request",
    "request",
    "message",
    "message",
    "schedule",
    "schedule",
    "schedule with retry",
];

/// Designs that are safe under all faults. They use the same names as the random steps.
const SAFE_PATTERNS: [&str; 32] = [
    "on request: lock; read a; write a if unchanged; unlock",
    "on request: lock; read a with token; write a with token; unlock",
    "on request: lock; write a with token; unlock",
    "on request: lock in database; read a; write a; unlock",
    "on request: lock in database; read a; write a; insert b; commit; unlock",
    "on request: lock k; lock m; read a, b; write a, b if unchanged; unlock m; unlock k",
    "on request: read a and decrement a and insert b",
    "on request: read a from replica; write a if unchanged",
    "on request: read a in redis; write a if unchanged",
    "on request: read pending a and set a",
    "on request: read a per request; write a",
    "on request: increment a; call x at most once",
    "on request: read a; fill cache with ttl | on request: write a",
    "on message: write a and write b",
    "on message: claim and increment a",
    "on message: claim; insert a; increment b; commit",
    "on message: claim; call x at most once",
    "on message: skip if done; call x with key; mark done",
    "on message: skip if done; call x at least once; publish x with key; mark done",
    "on message: read a; claim and write a if unchanged",
    "on message: ensure a; read a; claim and write a if unchanged",
    "on message: lock in database; skip if done; read a; write a and mark done; unlock",
    "on message: lock per message; read pending a per message; call x with key; set a; unlock",
    "on message: write a per message in redis; claim and insert b",
    "on message: claim and write a; delete cache",
    "on schedule: try lock; delete a; unlock",
    "on schedule: try lock; read pending a; set a; unlock",
    "on schedule: try lock; read pending a; call x with key; write a if unchanged; unlock",
    "on schedule: lock; skip if done; call x with key; mark done; unlock",
    "on schedule: read pending a; publish x with key; delete a | on request: insert a and write b",
    "on schedule with retry: try lock; skip if done; call x with key; mark done; unlock",
    "on schedule with retry: lock; read a with token; claim and write a with token; unlock",
];

/// The clause that gives each unit of work a key or a row. A scheduled job cannot have it.
fn per_unit(trigger: &str) -> &'static str {
    match trigger {
        "request" => " per request",
        "message" => " per message",
        _ => "",
    }
}

fn lock(rng: &mut Rng, trigger: &str) -> String {
    format!(
        "{}lock{}{}",
        rng.one(&["", "", "try "]),
        rng.one(&["", "", "", " k", " k", per_unit(trigger)]),
        rng.one(&["", "", "", " in database"])
    )
}

/// Sometimes says where the rows are.
fn placed(rng: &mut Rng, trigger: &str, rows: &str) -> String {
    let is_per_unit = rng.once_in(12) && !rows.contains(',');
    format!(
        "{rows}{}{}",
        if is_per_unit { per_unit(trigger) } else { "" },
        if rng.once_in(12) { " in redis" } else { "" }
    )
}

fn read(rng: &mut Rng, rows: &str) -> String {
    format!(
        "read {}{rows}{}",
        rng.one(&["", "", "", "pending "]),
        rng.one(&["", "", "", "", " from replica", " with token"])
    )
}

fn write(rng: &mut Rng, rows: &str) -> String {
    let condition = rng.one(&["", "", "", "", " if unchanged", " if unchanged"]);
    let token = if rng.once_in(5) { " with token" } else { "" };
    format!("write {rows}{condition}{token}")
}

fn call(rng: &mut Rng) -> String {
    format!(
        "{} x{}{}{}",
        rng.one(&["call", "publish"]),
        rng.one(&["", " with key"]),
        rng.one(&["", "", "", " at least once"]),
        rng.one(&["", "", "", " at most once"])
    )
}

fn cache(rng: &mut Rng) -> String {
    let steps = [
        "fill cache",
        "fill cache",
        "fill cache with ttl",
        "delete cache",
    ];
    rng.one(&steps).to_owned()
}

fn operation(rng: &mut Rng, trigger: &str) -> String {
    let rows = rng.one(&["a", "a", "a", "b", "b", "a, b", "c"]);
    let rows = placed(rng, trigger, rows);
    match rng.below(23) {
        0 => lock(rng, trigger),
        1 => format!("unlock{}", rng.one(&["", "", "", " k", per_unit(trigger)])),
        2..=6 => read(rng, &rows),
        7..=10 => write(rng, &rows),
        11 | 12 => format!("{} {rows}", rng.one(&["insert", "increment", "decrement"])),
        13..=15 => format!("{} {rows}", rng.one(&["set", "delete", "ensure"])),
        16 | 17 => rng.one(&["skip if done", "mark done", "claim"]).to_owned(),
        18 | 19 => call(rng),
        20 | 21 => "commit".to_owned(),
        _ => cache(rng),
    }
}

/// Adds a job of up to `steps` steps to the text, which is empty or ends with a separator.
fn add_job(
    rng: &mut Rng,
    text: &mut String,
    steps: usize,
    nests_locks: bool,
    count_steps: &CountSteps,
) {
    let trigger = rng.one(&TRIGGERS);
    *text += &format!("on {trigger}: ");
    let mut extend = |separator: &str, words: &str| {
        let separator = if text.ends_with(": ") { "" } else { separator };
        let longer = format!("{text}{separator}{words}");
        // An `unlock` may exceed the length, or few jobs would have one.
        let fits = count_steps(&longer).is_some_and(|count| count <= steps || words == "unlock");
        if fits {
            *text = longer;
        }
        fits
    };
    if nests_locks {
        let mut locks = vec!["lock", "lock k", "lock m"];
        for _ in 0..2 {
            extend("; ", locks.remove(rng.below(locks.len())));
        }
    } else if steps > 2 && rng.once_in(2) {
        extend("; ", &lock(rng, trigger));
    }
    // Most violations follow from a read, so most jobs that have room begin with a read.
    if steps > 1 && !rng.once_in(3) {
        let rows = rng.one(&["a", "b", "a, b"]);
        let rows = placed(rng, trigger, rows);
        extend("; ", &read(rng, &rows));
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

/// Jobs of random steps, and the number of workers. More of either get shorter jobs.
fn from_random_steps(rng: &mut Rng, count_steps: &CountSteps) -> (String, usize) {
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
    let mut text = String::new();
    for steps in lengths {
        if !text.is_empty() {
            text += " | ";
        }
        add_job(rng, &mut text, *steps, nests_locks, count_steps);
    }
    (text, workers)
}

/// Chooses the clauses of a part again, which adds or removes some of them. The rows and the key
/// stay the same. A change that has no clauses becomes another kind of change.
fn with_other_clauses(rng: &mut Rng, trigger: &str, part: &str) -> String {
    let mut words = part.trim_start_matches("try ").split(' ');
    let verb = words.next().unwrap_or_default();
    let names: Vec<&str> = words
        .skip_while(|word| *word == "pending")
        .take_while(|word| !["in", "from", "if", "with", "per"].contains(word))
        .collect();
    let names = names.join(" ");
    let rows = if part.contains(" per ") && !rng.once_in(3) {
        format!("{names}{}", per_unit(trigger))
    } else {
        placed(rng, trigger, &names)
    };
    match verb {
        _ if names == "cache" => cache(rng),
        "lock" => format!(
            "{}lock{}{}",
            rng.one(&["", "try "]),
            match names.as_str() {
                "" => rng.one(&["", "", per_unit(trigger)]).to_owned(),
                key => format!(" {key}"),
            },
            rng.one(&["", " in database"])
        ),
        "read" => read(rng, &rows),
        "write" => write(rng, &rows),
        "call" | "publish" => call(rng),
        "skip" | "mark" | "claim" => rng.one(&["skip if done", "mark done", "claim"]).to_owned(),
        "unlock" | "commit" => part.to_owned(),
        _ => {
            let verbs = ["write", "set", "insert", "increment", "delete", "ensure"];
            format!("{} {rows}", rng.one(&verbs))
        }
    }
}

/// Makes one edit to a job. The result may be invalid.
fn edit_job(rng: &mut Rng, job: &str) -> String {
    let (head, steps) = job.split_once(": ").expect("a job has a trigger");
    let mut trigger = head.trim_start_matches("on ");
    let mut steps: Vec<Vec<String>> = steps
        .split("; ")
        .map(|step| step.split(" and ").map(str::to_owned).collect())
        .collect();
    let step = rng.below(steps.len());
    let part = rng.below(steps[step].len());
    let last = steps.len() - 1;
    match rng.below(12) {
        0 => steps.swap(step, (step + 1).min(last)),
        1 => steps.swap(step, rng.below(last + 1)),
        2..=5 => steps[step][part] = with_other_clauses(rng, trigger, &steps[step][part]),
        6 => steps.insert(step + rng.below(2), vec![operation(rng, trigger)]),
        7 => steps[step].insert(part + rng.below(2), operation(rng, trigger)),
        8 => {
            steps[step].remove(part);
        }
        9 => {
            let tail = steps[step].split_off(part);
            steps.insert(step + 1, tail);
        }
        10 if step < last => {
            let next = steps.remove(step + 1);
            steps[step].extend(next);
        }
        _ => trigger = rng.one(&TRIGGERS),
    }
    let steps = steps.iter().filter(|parts| !parts.is_empty());
    let steps: Vec<String> = steps.map(|parts| parts.join(" and ")).collect();
    let own = per_unit(trigger);
    format!("on {trigger}: {}", steps.join("; "))
        .replace(" per request", own)
        .replace(" per message", own)
}

/// Edits one of the jobs, or adds a short second job. The result may be invalid.
fn edit_design(rng: &mut Rng, text: &str, count_steps: &CountSteps) -> String {
    let mut jobs: Vec<String> = text.split(" | ").map(str::to_owned).collect();
    if jobs.len() == 1 && rng.once_in(8) {
        let (mut longer, steps) = (format!("{text} | "), 1 + rng.below(2));
        add_job(rng, &mut longer, steps, false, count_steps);
        return longer;
    }
    let index = rng.below(jobs.len());
    jobs[index] = edit_job(rng, &jobs[index]);
    jobs.join(" | ")
}

/// A safe pattern with one or two edits, and the number of workers.
fn from_safe_pattern(rng: &mut Rng, count_steps: &CountSteps) -> (String, usize) {
    let mut text = rng.one(&SAFE_PATTERNS).to_owned();
    for _ in 0..rng.one(&[1, 1, 2]) {
        let mut edits = (0..20).map(|_| edit_design(rng, &text, count_steps));
        if let Some(edited) = edits.find(|edited| *edited != text && count_steps(edited).is_some())
        {
            text = edited;
        }
    }
    let is_short = text.matches("; ").count() <= 2;
    (text, if is_short && rng.once_in(6) { 3 } else { 2 })
}

/// The jobs, separated by ` | `, and the number of workers.
pub fn design(seed: u64, count_steps: &CountSteps) -> (String, usize) {
    let mut rng = Rng::new(seed);
    if rng.once_in(2) {
        from_safe_pattern(&mut rng, count_steps)
    } else {
        from_random_steps(&mut rng, count_steps)
    }
}
