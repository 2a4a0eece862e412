//! Prints the *timeline* of a run, which has one line for each step, such as a request or a fault.
//!
//! A step that can repeat has a *pattern*, which is the part of its text that its repetitions share. A *remark* is a line that starts
//! with `!` and comments on the step before it. An *example* is a violation together with the run that shows it.

use fencepost_document::collections::OrderBy;

use super::wording::count;
use crate::defect::Reason;
use crate::findings::{Example, Step};
use crate::names::worker_name;
use crate::time::Millis;

pub(super) enum Line<'a> {
    Step(&'a Step),
    Omitted(String),
}

/// Turns steps into lines. A request is left out if its worker has already sent it since the last step without a pattern. A line says
/// how many requests were left out.
pub(super) fn lines(steps: &[Step]) -> Vec<Line<'_>> {
    let (mut lines, mut seen, mut omitted) = (Vec::new(), Vec::new(), 0);
    // The starts and exits of an application repeat too, and go to no server.
    let has_copies = steps
        .iter()
        .any(|it| it.pattern.is_some() && it.server.is_none());
    let noun = if has_copies {
        "repeated step"
    } else {
        "repeated request"
    };
    let remark = |omitted: usize| {
        (omitted > 0).then(|| Line::Omitted(format!("… {}", count(omitted, noun))))
    };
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
        lines.extend(remark(std::mem::take(&mut omitted)));
        lines.push(Line::Step(step));
    }
    lines.extend(remark(omitted));
    lines
}

/// Splits the run that these examples share after each piece of evidence and each violation. Each part consists of its steps, the
/// remark that follows them, and the example that the remark is about.
pub(super) fn annotated<'a>(examples: &[&'a Example]) -> Vec<(&'a [Step], String, &'a Example)> {
    // Each entry has the number of steps before the remark, the remark's text, and its example.
    let mut remarks: Vec<(usize, String, &Example)> = Vec::new();
    for example in examples {
        for evidence in &example.violation.evidence {
            let name = match evidence.reason {
                Reason::Excuse(_) => "unavoidable with a lease".to_owned(),
                reason => reason.name(),
            };
            let text = format!("{name}: {evidence}");
            if remarks.iter().all(|it| it.1 != text) {
                remarks.push((evidence.steps, text, example));
            }
        }
    }
    remarks.extend(examples.iter().map(|example| {
        let it = &example.violation;
        (
            example.violation_position(),
            format!("{}: {}", it.property.name(), it.message),
            *example,
        )
    }));
    remarks.order_by(|it| it.0);
    let mut shown = 0;
    let part = |(end, text, example): (usize, String, &'a Example)| {
        let steps = example.steps.get(std::mem::replace(&mut shown, end)..end);
        (steps.unwrap_or_default(), text, example)
    };
    remarks.into_iter().map(part).collect()
}

pub(super) fn seconds(time: Millis) -> String {
    format!("{}.{:03} s", time / 1000, time % 1000)
}

pub(super) fn render(steps: &[Step]) -> String {
    let lines = lines(steps).into_iter().map(|line| match line {
        Line::Step(step) => {
            let worker = step.worker.map_or(" ", worker_name);
            format!("{:>11}  {worker}  {}\n", seconds(step.time), step.text)
        }
        Line::Omitted(text) => format!("{:16}{text}\n", ""),
    });
    lines.collect()
}

pub(super) fn render_before(steps: &[Step], remark: &str) -> String {
    format!("{}{:13}!  {remark}\n", render(steps), "")
}

/// Renders steps with remarks between them. The number beside each remark says how many steps precede it.
pub(super) fn render_with(steps: &[Step], remarks: &[(usize, String)]) -> String {
    let (mut text, mut shown) = (String::new(), 0);
    for (position, remark) in remarks {
        let end = steps.len().min(*position);
        text += &render_before(&steps[shown..end], remark);
        shown = end;
    }
    text + &render(&steps[shown..])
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
            server: is_request.then(|| "lock".to_owned()),
            pattern: is_request.then(|| crate::findings::Pattern::of_text("poll")),
            ..Step::default()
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
