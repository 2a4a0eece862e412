//! Adds `indefinitely` and `under` to the code of a client.

use super::mentions;
use crate::rng::Rng;

/// Marks some of the statements at which a thread can stay, and puts `under` before some writes.
pub(super) fn annotated(item: &str, rng: &mut Rng) -> String {
    let mut lines = Vec::new();
    for line in item.lines() {
        let code = line.trim_start();
        let statement = code.split_once(": ").map_or(code, |it| it.1);
        if statement.contains("store.write") && rng.once_in(3) {
            let indent = &line[..line.len() - code.len()];
            lines.push(format!("{indent}under lock.owner"));
        }
        let is_marked = item.starts_with("thread") && can_stay(statement) && rng.once_in(3);
        lines.push(format!(
            "{line}{}",
            if is_marked { " indefinitely" } else { "" }
        ));
    }
    lines.join("\n")
}

fn can_stay(statement: &str) -> bool {
    let calls = ["lock.first", "lock.second", "store.read", "store.write"];
    let is_call = calls.iter().any(|it| statement.contains(it)) && !mentions(statement, &["send"]);
    is_call || mentions(statement, &["loop", "wait", "await", "retry"])
}
