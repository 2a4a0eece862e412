//! Random jobs, with every kind of step.

use crate::rng::Rng;

/// The number of steps in the last of some jobs, or `None` if they are invalid.
type CountSteps = dyn Fn(&str) -> Option<usize>;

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

/// Adds a job of up to `steps` steps to the text, which is empty or ends with a separator.
fn add_job(
    rng: &mut Rng,
    text: &mut String,
    steps: usize,
    nests_locks: bool,
    count_steps: &CountSteps,
) {
    let trigger = rng.one(&["request", "message", "schedule"]);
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
pub fn design(seed: u64, count_steps: &CountSteps) -> (String, usize) {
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
        add_job(&mut rng, &mut text, *steps, nests_locks, count_steps);
    }
    (text, workers)
}
