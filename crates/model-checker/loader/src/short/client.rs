//! Generates the code of a short-form client from its list of steps.
//!
//! The *short form* of a model file has no code, and gives each client a list of steps, such as `acquire`, `read`, `write` and
//! `release`. A *round* is one run through that list. The code of each step comes from a section of the library file `steps.lock`,
//! and begins with a *label*, its name. `drop` tells the checker that the client no longer believes that it holds the lock.
//!
//! The *fencing rule* says how the store treats a write. With `Cas` it compares versions, with `Owner` it checks the lock in the
//! same step, and with `Ask` the client asks the lock service before it writes.

use super::shape::{Arrival, ClientSetup, Short, Step};
use super::steps;
use crate::fencing::Fencing;

pub(super) fn code(short: &Short, client: &ClientSetup) -> String {
    let mut code = Code {
        short,
        client,
        lines: Vec::new(),
        depth: 0,
    };
    code.state();
    code.arrival();
    code.rounds();
    let text = code.lines.join("\n") + "\n";
    if short.fencing == Fencing::Owner {
        // Lock and value are one service.
        text.replace("lock.", "store.")
    } else {
        text
    }
}

struct Code<'a> {
    short: &'a Short,
    client: &'a ClientSetup,
    lines: Vec<String>,
    depth: usize,
}

impl Code<'_> {
    fn line(&mut self, line: &str) {
        let indented = format!("{}{line}", "  ".repeat(self.depth));
        self.lines.push(indented.trim_end().to_string());
    }

    fn all(&mut self, lines: &[String]) {
        for line in lines {
            self.line(line);
        }
    }

    fn state(&mut self) {
        if self.checks_deadline() {
            self.line("state");
            self.line("  deadline: timer              # lease expiry on the local clock");
            self.line("");
        }
    }

    fn checks_deadline(&self) -> bool {
        self.client.program.contains(&Step::CheckDeadline)
    }

    fn arrival(&mut self) {
        match self.client.arrives {
            Arrival::At(tick) if tick > 0 => {
                let time = self.short.times.in_code(tick);
                self.line(&format!(
                    "wait {time}                        # arrival time"
                ));
            }
            Arrival::At(_) | Arrival::Any => {}
        }
    }

    fn rounds(&mut self) {
        match self.client.rounds {
            Some(1) => return self.round(),
            Some(rounds) => self.line(&format!("repeat {rounds}")),
            None => self.line("loop"),
        }
        self.depth += 1;
        self.round();
    }

    fn round(&mut self) {
        if self.client.arrives == Arrival::Any {
            self.line("wait any                       # arrives at any time");
        }
        if self.can_end_early() {
            self.line("repeat 1                       # `break` ends the round");
            self.depth += 1;
            self.acquire();
            self.work();
            self.depth -= 1;
        } else {
            self.acquire();
            self.work();
        }
        if !self.drops_in_release() {
            self.line("drop");
        }
    }

    /// Generates the first step. If the number of attempts is limited, a `repeat` replaces the first line of that step's code.
    fn acquire(&mut self) {
        let heading = if self.checks_deadline() {
            "acquire, and look at the clock"
        } else {
            "acquire"
        };
        let mut lines = steps::lines(heading);
        let Some(attempts) = self.client.attempts else {
            return self.all(&lines);
        };
        if let Some(first) = lines.first_mut() {
            *first = format!("repeat {attempts}");
        }
        self.all(&lines);
        if self.can_end_early() {
            self.line("if token is none               # out of attempts");
            self.line("  break");
        }
    }

    /// Generates all steps after `acquire`, which is always the first step.
    fn work(&mut self) {
        for index in 1..self.client.program.len() {
            let lines = self.step(index);
            self.all(&lines);
        }
    }

    fn step(&self, index: usize) -> Vec<String> {
        let step = self.client.program[index];
        let label = self.label(index);
        let asks = step == Step::Write && self.short.fencing == Fencing::Ask;
        let mut lines = Vec::new();
        if asks {
            let ask = steps::lines("ask");
            let label = label.replacen("write", "ask", 1);
            let ask = steps::relabelled(&ask, "ask", &label, self.width());
            lines.extend(steps::giving_up(&ask, &self.on_lost_lock(index)));
        }
        let written = steps::lines(self.heading(index));
        let written = steps::relabelled(&written, step.name(), &label, self.width());
        lines.extend(self.with_needed_check(index, &written));
        if step == Step::Release
            && index + 1 == self.client.program.len()
            && self.drops_in_release()
        {
            return dropping(&lines, &label);
        }
        lines
    }

    /// Omits the test of a step's reply when it cannot affect control flow.
    fn with_needed_check(&self, index: usize, lines: &[String]) -> Vec<String> {
        let ignores_result = self.has_equal_branches(index) || !self.is_refused(index);
        let checked = steps::giving_up(lines, &self.on_lost_lock(index));
        match (steps::unchecked_step(lines), self.refusal_condition(index)) {
            (Some(unchecked), _) if ignores_result => unchecked,
            (Some(unchecked), Some(condition)) => {
                steps::conditional(condition, &checked, &unchecked)
            }
            _ => checked,
        }
    }

    /// The values of the `fencing` parameter under which the store can refuse this step, as code. The
    /// client has to be right for all values, because the expanded model lets users set the parameter.
    fn refusal_condition(&self, index: usize) -> Option<&'static str> {
        let fencing = self.short.fencing;
        let has_parameter = fencing == Fencing::Off || fencing.compares_tokens();
        match self.client.program[index] {
            _ if self.short.calls_can_fail => None,
            Step::Read if has_parameter => Some("fencing is reads"),
            Step::Write | Step::Seal if has_parameter => Some("fencing is not off"),
            _ => None,
        }
    }

    /// The step's section in `steps.lock`.
    fn heading(&self, index: usize) -> &'static str {
        let step = self.client.program[index];
        let writes_later = self.client.program[index..].contains(&Step::Write);
        match (step, self.short.fencing) {
            (Step::Read, Fencing::Cas) if writes_later => "read a version",
            (Step::Read, Fencing::Cas | Fencing::Owner | Fencing::Ask) => "read in one store",
            (Step::Write, Fencing::Cas) => "write over a version",
            (Step::Write, Fencing::Owner) => "write in one store",
            (Step::Write, Fencing::Ask) => "write with an answer",
            (Step::Seal, Fencing::Cas | Fencing::Owner | Fencing::Ask) => "seal nothing",
            _ => step.name(),
        }
    }

    /// Whether the step can be refused, or can fail.
    fn is_refused(&self, index: usize) -> bool {
        match self.client.program[index] {
            Step::Read | Step::Seal | Step::Write if self.short.calls_can_fail => true,
            Step::Read | Step::Seal => self.refusal_condition(index).is_some(),
            // With `ask`, the refusal comes in the preceding step.
            Step::Write => self.short.fencing != Fencing::Ask,
            Step::Check | Step::CheckDeadline => true,
            Step::Acquire | Step::Release => false,
        }
    }

    /// The statement executed when this step finds the lock lost.
    fn on_lost_lock(&self, index: usize) -> String {
        match self.next_release(index) {
            Some(release) => format!("go to {}", self.label(release)),
            None => "break".into(),
        }
    }

    fn next_release(&self, index: usize) -> Option<usize> {
        let later = index + 1..self.client.program.len();
        later
            .into_iter()
            .find(|later| self.client.program[*later] == Step::Release)
    }

    /// Whether success and failure continue at the same step.
    fn has_equal_branches(&self, index: usize) -> bool {
        let next = index + 1;
        next == self.client.program.len() || self.next_release(index) == Some(next)
    }

    /// Whether the code of a round contains a `break`, and so needs a `repeat 1` around it.
    fn can_end_early(&self) -> bool {
        let steps = self.client.program.len();
        let gives_up = (1..steps).any(|index| self.breaks(index));
        gives_up || (self.client.attempts.is_some() && steps > 1)
    }

    /// Whether this step tests for a lost lock, and must then `break` because no `release` follows it.
    fn breaks(&self, index: usize) -> bool {
        let asks = self.client.program[index] == Step::Write && self.short.fencing == Fencing::Ask;
        let is_deadline_check = self.client.program[index] == Step::CheckDeadline;
        let must_ask = asks
            || is_deadline_check
            || (self.is_refused(index) && !self.has_equal_branches(index));
        must_ask && self.next_release(index).is_none()
    }

    /// Whether every round ends with a `release`, so that the `drop` can be a part of that step.
    fn drops_in_release(&self) -> bool {
        self.client.program.last() == Some(&Step::Release) && !self.can_end_early()
    }

    /// The length of the longest label, excluding `acquire`, which is in its own loop.
    fn width(&self) -> usize {
        let labels = (1..self.client.program.len()).map(|index| self.label(index).len());
        labels.max().unwrap_or(0)
    }

    /// The label of a step: its name, and its number if it is not the first of that name.
    fn label(&self, index: usize) -> String {
        let step = self.client.program[index];
        let before = self.client.program[..index].iter();
        match before.filter(|other| **other == step).count() {
            0 => step.name().to_string(),
            before => format!("{}-{}", step.name(), before + 1),
        }
    }
}

/// Inserts `drop` into the release that ends a round.
fn dropping(lines: &[String], label: &str) -> Vec<String> {
    let begin = format!("{label}:");
    let mut dropping = Vec::new();
    for line in lines {
        match line.strip_prefix(&begin) {
            Some(rest) => {
                let code = rest.trim_start();
                let indent = line.len() - code.len();
                dropping.push(format!("{}drop", &line[..indent]));
                dropping.push(format!("{:indent$}{code}", ""));
            }
            None => dropping.push(line.clone()),
        }
    }
    dropping
}
