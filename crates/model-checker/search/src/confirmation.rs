//! Confirms the counterexamples of a search, within the time limit.
//!
//! To *confirm* a counterexample is to replay it and to check independently that it violates its
//! property. The replay of a very long counterexample can take a long time, so a timeout or an
//! interrupt must be able to end it.

use fencepost_semantics::property::CheckId;
use web_time::Instant;

use crate::cancel::{Deadline, GRACE};
use crate::{Counterexample, Findings, Limit, Limits, Stop, Undecided};

/// A confirmation may use the time that is left, divided by this number. The rest is for the
/// report, which replays the counterexample again and cannot be interrupted.
const SHARE: u32 = 4;

/// Calls `confirm` for each counterexample. A counterexample whose replay takes too long is dropped, and its property
/// becomes [`Undecided::NotRebuilt`].
///
/// # Errors
/// The first error of `confirm`.
pub fn confirm_in_time<E>(
    findings: &mut Findings,
    limits: &Limits,
    confirm: impl Fn(CheckId, &Counterexample) -> Result<(), E>,
) -> Result<(), E> {
    let mut was_interrupted = false;
    for (property, found) in std::mem::take(&mut findings.violations) {
        let spent = limits
            .spent
            .since
            .map(|it| it.elapsed())
            .unwrap_or_default();
        let own = Limits {
            time: limits.time.map(|it| it.saturating_sub(spent) / SHARE),
            interrupt: limits.interrupt.clone(),
            ..Limits::default()
        };
        let deadline = Deadline::new(&own, Instant::now()).with_grace(GRACE);
        // After an interrupt has ended one replay, the remaining counterexamples are dropped. After
        // a timeout, each of them still gets its own attempt.
        let replayed = if was_interrupted {
            Err(Limit::Interrupted)
        } else {
            deadline.run(|| confirm(property, &found))
        };
        match replayed {
            Ok(confirmed) => {
                confirmed?;
                findings.violations.insert(property, found);
            }
            Err(limit) => {
                was_interrupted = limit == Limit::Interrupted;
                findings.undecided.insert(property, Undecided::NotRebuilt);
                // The searches themselves had finished, so the verdicts of the other properties
                // stay valid.
                if findings.limit().is_none() {
                    findings.finished = findings.asked;
                    let timeout = limits.time.filter(|_| !was_interrupted);
                    findings.stop = Stop::Limit(timeout.map_or(limit, Limit::Time));
                }
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use fencepost_semantics::property::Property;

    use super::*;
    use crate::Verdict;

    /// Two properties, in the order in which their counterexamples are confirmed.
    const FIRST: Property = Property::GrantOverlap;
    const SECOND: Property = Property::LostUpdate;

    #[test]
    fn a_timeout_drops_only_the_counterexample_whose_replay_is_endless() {
        let limits = Limits {
            time: Some(Duration::ZERO),
            ..Limits::default()
        };
        // The endless replay comes first, and the next counterexample is still confirmed.
        assert_drops_endless_replay(&limits, Limit::Time(Duration::ZERO), [FIRST, SECOND]);
    }

    #[test]
    fn an_interrupt_drops_the_counterexample_whose_replay_is_endless() {
        let limits = Limits {
            interrupt: Some(std::sync::Arc::new(true.into())),
            ..Limits::default()
        };
        assert_drops_endless_replay(&limits, Limit::Interrupted, [SECOND, FIRST]);
    }

    fn assert_drops_endless_replay(limits: &Limits, expected: Limit, [long, short]: [Property; 2]) {
        let all = [long, short, Property::DoubleGrant].map(CheckId::from);
        let [long, short, safe] = all;
        let path = Counterexample {
            choices: vec![0],
            loop_from: None,
        };
        let mut findings = Findings {
            asked: all.into_iter().collect(),
            violations: [long, short].map(|it| (it, path.clone())).into(),
            unviolated: [safe].into_iter().collect(),
            stop: Stop::Complete,
            ..Findings::default()
        };
        let result = confirm_in_time(&mut findings, limits, |property, _| {
            if property == long {
                loop {
                    crate::cancel::checkpoint();
                }
            } else {
                Ok::<(), ()>(())
            }
        });
        assert_eq!(result, Ok(()));
        assert_eq!(findings.limit(), Some(expected));
        assert_eq!(
            all.map(|it| findings.verdict(it, &[])),
            [
                Verdict::Unknown(Undecided::NotRebuilt),
                Verdict::Violated(Some(path)),
                Verdict::Proved
            ]
        );
    }
}
