//! Keeps the replays of long counterexamples within the timeout.

use fencepost_semantics::property::CheckId;
use web_time::Instant;

use crate::cancel::{Deadline, GRACE};
use crate::{Counterexample, Findings, Limit, Limits, Stop, Undecided};

/// A confirmation may use this fraction of the time that is left. The rest is for the report, which replays the
/// counterexample again and cannot be interrupted.
const SHARE: u32 = 4;

/// Calls `confirm` for each counterexample. One that takes too long is dropped, and its property becomes unknown.
///
/// # Errors
/// The first error of `confirm`.
pub fn confirm_in_time<E>(
    findings: &mut Findings,
    limits: &Limits,
    confirm: impl Fn(CheckId, &Counterexample) -> Result<(), E>,
) -> Result<(), E> {
    for (property, found) in std::mem::take(&mut findings.violations) {
        let spent = limits
            .spent
            .since
            .map(|it| it.elapsed())
            .unwrap_or_default();
        let own = Limits {
            time: limits
                .time
                .map(|it| GRACE + it.saturating_sub(spent) / SHARE),
            ..Limits::default()
        };
        match Deadline::new(&own, Instant::now()).run(|| confirm(property, &found)) {
            Ok(confirmed) => {
                confirmed?;
                findings.violations.insert(property, found);
            }
            Err(limit) => {
                findings.undecided.insert(property, Undecided::NotRebuilt);
                if findings.limit().is_none() {
                    findings.finished = findings.asked;
                    findings.stop = Stop::Limit(limits.time.map_or(limit, Limit::Time));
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

    #[test]
    fn an_endless_replay_makes_only_its_property_unknown() {
        let all = [
            Property::GrantOverlap,
            Property::LostUpdate,
            Property::DoubleGrant,
        ]
        .map(CheckId::from);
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
        let limits = Limits {
            time: Some(Duration::ZERO),
            ..Limits::default()
        };
        let result = confirm_in_time(&mut findings, &limits, |property, _| {
            match property == long {
                true => loop {
                    crate::cancel::checkpoint();
                },
                false => Ok::<(), ()>(()),
            }
        });
        assert_eq!(result, Ok(()));
        assert_eq!(findings.limit(), Some(Limit::Time(Duration::ZERO)));
        assert_eq!(
            all.map(|it| findings.verdict(it, &[])),
            [
                Verdict::Unknown(Undecided::NotRebuilt),
                Verdict::Violated(path),
                Verdict::Proved
            ]
        );
    }
}
