//! Prints the steps of a run.

use std::fmt::Write as _;

use crate::findings::Step;
use crate::schedule::worker_name;

/// Leaves out a request that only repeats one since the last other step, and says how many were left out.
pub(super) fn render(steps: &[Step]) -> String {
    let (mut text, mut seen, mut omitted) = (String::new(), Vec::new(), 0);
    for (index, step) in steps.iter().enumerate() {
        let next = steps.get(index + 1);
        // The step after a request may be its effect.
        let has_effect = next.is_some_and(|it| it.pattern.is_none() && it.time == step.time);
        match &step.pattern {
            Some(pattern) if seen.contains(&(step.worker, pattern)) && !has_effect => {
                omitted += 1;
                continue;
            }
            Some(pattern) => seen.push((step.worker, pattern)),
            None => seen.clear(),
        }
        note_omitted(&mut text, std::mem::take(&mut omitted));
        let (seconds, millis) = (step.time / 1000, step.time % 1000);
        let worker = step.worker.map_or(" ", worker_name);
        let _ = writeln!(text, "{seconds:>5}.{millis:03} s  {worker}  {}", step.text);
    }
    note_omitted(&mut text, omitted);
    text
}

fn note_omitted(text: &mut String, omitted: usize) {
    if omitted > 0 {
        let _ = writeln!(
            text,
            "{:16}… {}",
            "",
            super::text::count(omitted, "repeated request")
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn polls_are_counted_and_the_one_that_succeeds_is_shown() {
        let step = |time, text: &str, is_request: bool| Step {
            time,
            worker: Some(1),
            text: text.to_owned(),
            pattern: is_request.then(|| "poll".to_owned()),
        };
        let mut steps: Vec<_> = (0..4).map(|it| step(it * 100, "SET", true)).collect();
        steps.push(step(300, "holds", false));
        let expected = [
            "    0.000 s  B  SET",
            "                … 2 repeated requests",
            "    0.300 s  B  SET",
            "    0.300 s  B  holds",
        ];
        assert_eq!(render(&steps).lines().collect::<Vec<_>>(), expected);
    }
}
