//! Extracts step templates from `library/steps.lock` and adapts their labels and failure handling.
//!
//! A client of a short-form model is a list of steps, such as `read` and `write`. A *template* is
//! the code for one step, and follows a heading `## NAME` in that file. Its first line starts with
//! a label, as in `read: if not store.read(token)`.

use crate::library::STEPS;

/// The placeholder for a client's reaction to losing the lock.
const GIVE_UP: &str = "give-up";

/// The lines of the template with this heading.
pub(super) fn lines(heading: &str) -> Vec<String> {
    let is_heading = |line: &&str| line.strip_prefix("## ") == Some(heading);
    let lines = STEPS.lines().skip_while(|line| !is_heading(line)).skip(1);
    let lines = lines.take_while(|line| !line.starts_with("## "));
    let mut lines: Vec<String> = lines.map(ToString::to_string).collect();
    while lines.last().is_some_and(String::is_empty) {
        lines.pop();
    }
    lines
}

/// Replaces the step's label and aligns its code to `width`.
pub(super) fn relabelled(lines: &[String], label: &str, new: &str, width: usize) -> Vec<String> {
    let begin = format!("{label}: ");
    let under = " ".repeat(begin.len());
    lines
        .iter()
        .map(|line| match line.strip_prefix(&begin) {
            Some(rest) => {
                let new = format!("{new}:");
                format!("{new:width$} {rest}", width = width + 1)
            }
            None => {
                let rest = line.trim_prefix(&under);
                format!("{:width$}{rest}", "", width = width + 2)
            }
        })
        .collect()
}

/// Replaces the placeholder `give-up` with the statement `instead`.
pub(super) fn giving_up(lines: &[String], instead: &str) -> Vec<String> {
    lines
        .iter()
        .map(|line| line.replace(GIVE_UP, instead))
        .collect()
}

/// The step without the code that tests the response to its call. Returns `None` if the test cannot
/// be removed, because the step does more than make a call.
pub(super) fn unchecked_step(lines: &[String]) -> Option<Vec<String>> {
    let first = lines.first()?;
    if !lines.iter().any(|line| line.trim() == GIVE_UP) {
        return Some(lines.to_vec());
    }
    if let Some((label, call)) = first.split_once(" if not ") {
        return Some(vec![format!("{label} {call}")]);
    }
    // In a step such as `seen = store.write(seen)`, the assignment stays, and the next use of the
    // variable tests the result again.
    let is_result_used = lines
        .get(1)
        .is_some_and(|line| line.trim().ends_with("is none"));
    is_result_used.then(|| vec![first.clone()])
}

/// Merges two versions of a labelled step into one that chooses between them.
pub(super) fn conditional(condition: &str, then: &[String], otherwise: &[String]) -> Vec<String> {
    // `column` is where the statement starts, after the label and its padding.
    let first = &then[0];
    let statement = first.trim_start_matches(|c| c != ' ').trim_start();
    let column = first.len() - statement.len();
    let nested = |line: &String| format!("{:column$}  {}", "", &line[column..]);
    let mut lines = vec![format!("{}if {condition}", &first[..column])];
    lines.extend(then.iter().map(nested));
    lines.push(format!("{:column$}else", ""));
    lines.extend(otherwise.iter().map(nested));
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn step_templates_can_be_adapted() {
        let read = lines("read");
        assert_eq!(read, ["read: if not store.read(token)", "        give-up"]);
        let second = relabelled(&read, "read", "read-2", 7);
        assert_eq!(second[0], "read-2:  if not store.read(token)");
        assert_eq!(giving_up(&second, "break")[1], "           break");
        assert_eq!(
            unchecked_step(&read),
            Some(vec!["read: store.read(token)".into()])
        );
    }

    #[test]
    fn essential_checks_cannot_be_removed() {
        assert_eq!(unchecked_step(&lines("ask")), None);
        assert_eq!(unchecked_step(&lines("check-deadline")), None);
        let version = unchecked_step(&lines("write over a version"));
        assert_eq!(
            version,
            Some(vec!["write: seen = store.write(seen)".into()])
        );
        assert_eq!(unchecked_step(&lines("release")), Some(lines("release")));
    }
}
