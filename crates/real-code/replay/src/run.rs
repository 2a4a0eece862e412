//! Executes a script in real time, prints the transcript, and compares the servers with the model.
//!
//! A *script* is an execution of a model, translated to requests with their expected responses. A *tick* is the model's unit of time.
//! Each tick gets a fixed real duration. A replay has *diverged* if a server behaves differently from the model. It is *inconclusive*
//! if timing or a failed request could explain the result.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use crate::driver::{Config, Context, Driver};
use crate::error::{Error, Result};
use crate::script::{Action, Script, Step};
use crate::timers::Deadlines;
use crate::value::Tokens;
use crate::{interrupt, output};

/// Replays a script on fresh servers. A divergence or an inconclusive result names its step.
pub(crate) fn replay(script: &Script, config: &Config) -> Result<()> {
    let drivers = script.servers.iter().map(|(_, it)| (it.start)(config));
    let drivers = drivers
        .collect::<Result<Vec<_>>>()
        .map_err(|error| located(error, "during start-up"))?;
    let versions: BTreeSet<_> = drivers.iter().map(|it| it.version()).collect();
    output::line(&format!(
        "Servers: {}. One tick is {} ms.",
        Vec::from_iter(versions).join(", "),
        config.tick.as_millis()
    ));
    output::line("");
    output::row("step", "tick", "model", &["real servers".to_owned()]);
    let mut replay = Replay {
        script,
        drivers,
        tokens: Tokens::default(),
        deadlines: Deadlines::default(),
        tick_length: config.tick,
        origin: Instant::now(),
    };
    let result = (0..script.steps.len()).try_for_each(|index| {
        replay
            .step(index)
            .map_err(|error| located(error, &format!("at step {}", index + 1)))
    });
    output::line("");
    result
}

fn located(error: Error, place: &str) -> Error {
    match error {
        Error::Diverged(why) => Error::Diverged(format!("diverged {place}: {why}")),
        Error::Inconclusive(why) => Error::Inconclusive(format!("inconclusive {place}: {why}")),
        other => other,
    }
}

struct Replay<'a> {
    script: &'a Script,
    drivers: Vec<Box<dyn Driver>>,
    tokens: Tokens,
    deadlines: Deadlines,
    tick_length: Duration,
    /// The real time of tick 0. It moves forward by the time that each real expiry is late.
    origin: Instant,
}

impl Replay<'_> {
    fn step(&mut self, index: usize) -> Result<()> {
        let steps = &self.script.steps;
        let step = &steps[index];
        // Steps that precede an expiry in the same tick would race with it, so they run early.
        let mut rest_of_tick = steps[index..].iter().take_while(|it| it.tick == step.tick);
        let lead = if !step.has_expiry() && rest_of_tick.any(Step::has_expiry) {
            self.tick_length / 3
        } else {
            Duration::ZERO
        };
        interrupt::sleep_until(self.start_of(step.tick) - lead)?;

        let began = Instant::now();
        let result = self.execute(index);
        let ended = Instant::now();
        // Check for lateness twice: against the timers from before the step, and against the timers that the step has started.
        let missed = self.deadlines.missed(step.tick, ended);
        self.deadlines
            .update(&step.timers, step.tick, began, self.tick_length);
        let missed = missed.or_else(|| self.deadlines.missed(step.tick, ended));
        // A lease is overdue if it has run out, but the model's server has not yet revoked it.
        let is_race = steps[index.saturating_sub(1)..=index]
            .iter()
            .any(|it| it.has_overdue_lease);
        classify(result, missed, is_race)
    }

    fn start_of(&self, tick: u32) -> Instant {
        self.origin + self.tick_length * tick
    }

    fn execute(&mut self, index: usize) -> Result<()> {
        let step = &self.script.steps[index];
        for action in &step.actions {
            let mut context = Context {
                tick: step.tick,
                transcript: Vec::new(),
            };
            let result = self.perform(action, &mut context);
            output::row(
                &(index + 1).to_string(),
                &step.tick.to_string(),
                &self.script.describe(action),
                &context.transcript,
            );
            result?;
        }
        let is_last = index + 1 == self.script.steps.len();
        let is_new_tick = self.script.steps[index.saturating_sub(1)].tick < step.tick;
        let may_have_changed = is_new_tick || !step.actions.is_empty();
        if is_last || (may_have_changed && !step.has_overdue_lease) {
            for (server, expected) in &step.expected {
                let name = &self.script.servers[*server].0;
                let actual = self.drivers[*server].snapshot()?;
                if actual != *expected {
                    return Err(Error::Diverged(format!(
                        "{name} has {actual}, but the model has {expected}"
                    )));
                }
                if is_last {
                    output::row(
                        "end",
                        "",
                        &format!("{name}: {expected}"),
                        &[actual.to_string()],
                    );
                }
            }
        }
        Ok(())
    }

    fn perform(&mut self, action: &Action, context: &mut Context) -> Result<()> {
        match action {
            Action::Note(_) => Ok(()),
            Action::Begin(server, request) => self.drivers[*server].begin(request, context),
            Action::Fault(server, fault) => self.drivers[*server].inject(fault, context),
            Action::Call(server, request, expected) => {
                let mut request = request.clone();
                for argument in &mut request.arguments {
                    *argument = self.tokens.translate(argument);
                }
                let actual = self.drivers[*server].call(&request, context)?;
                match expected {
                    Some(expected) if !self.tokens.agree(expected, &actual) => {
                        Err(Error::Diverged(format!(
                            "the response to `{}` is `{actual}`, but the model's response is \
                             `{expected}`",
                            request.operation
                        )))
                    }
                    _ => Ok(()),
                }
            }
            Action::Expire(server, client) => {
                let due = self.start_of(context.tick);
                let driver = &mut self.drivers[*server];
                if !interrupt::poll(due + self.tick_length, || driver.has_expired(client))? {
                    return Err(Error::Inconclusive(format!(
                        "{client}'s lease is still live a tick after its end in the model"
                    )));
                }
                let lag = due.elapsed();
                self.origin += lag;
                context.record(
                    "wait for the expiry",
                    format!("gone after {} ms", lag.as_millis()),
                );
                Ok(())
            }
        }
    }
}

/// Withholds a step's result if timing could explain it. A late step does not count even if it agrees with the model.
/// A stall also makes requests fail, so lateness is reported in preference to a failure.
fn classify(result: Result<()>, missed_timer: Option<String>, is_race: bool) -> Result<()> {
    match (result, missed_timer) {
        (Ok(()) | Err(Error::Diverged(_) | Error::Inconclusive(_)), Some(timer)) => {
            Err(Error::Inconclusive(format!(
                "the step was late: {timer} still runs in the model, but may have run out"
            )))
        }
        (Err(Error::Diverged(why)), None) if is_race => Err(Error::Inconclusive(format!(
            "{why}; this depends on when the server revokes an expired lease"
        ))),
        (result, _) => result,
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn only_a_step_on_time_agrees_or_diverges() {
        let mismatch = || Err(Error::Diverged(String::new()));
        let late = || Some("lease".to_owned());
        assert_eq!(classify(Ok(()), None, true), Ok(()));
        assert_eq!(classify(mismatch(), None, false), mismatch());
        for result in [
            classify(Ok(()), late(), false),
            classify(mismatch(), late(), false),
            classify(mismatch(), None, true),
        ] {
            assert_matches!(result, Err(Error::Inconclusive(_)));
        }
        let failure = || Err(Error::request("interrupted system call"));
        assert_eq!(classify(failure(), None, false), failure());
        assert_eq!(
            classify(failure(), late(), false),
            classify(Ok(()), late(), false)
        );
    }
}
