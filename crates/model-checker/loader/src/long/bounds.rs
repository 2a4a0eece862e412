//! Words the limits of a model, such as "at most 1 crash". Reports list these *bounds* with a verdict, because a proof says nothing
//! about executions beyond them.
//!
//! A *budget* is the number of times that a fault can happen. A budget or a length of `None` is unlimited, and so is not a bound.

use crate::times::Times;
use fencepost_document::fraction::Fraction;
use fencepost_document::wording::counted;
use fencepost_language::program::LossKind;
use fencepost_language::program::clocks::Rate;
use fencepost_language::resolve::declaration::{
    AdversaryDecl, ClockDecl, CrashDecl, FaultDecl, LossDecl, Offset, PartitionDecl, PauseDecl,
    ServiceDecl,
};

pub(super) fn of(adversary: &AdversaryDecl, times: &Times) -> Vec<String> {
    let counts = adversary.pauses.iter().filter_map(count);
    let lengths = adversary.pauses.iter().filter_map(|it| length(it, times));
    let faults = adversary.faults.iter().filter_map(fault);
    let losses = adversary.losses.iter().filter_map(loss);
    let crashes = adversary.crashes.iter().filter_map(crash);
    let clocks = adversary.clocks.iter().flat_map(|it| clocks(it, times));
    let gaps = adversary
        .pauses
        .iter()
        .filter(|rule| rule.gap > 0)
        .map(|rule| {
            let (gap, of) = (
                fencepost_document::duration::format(rule.gap),
                owner_suffix(rule),
            );
            format!("no pause{of} within {gap} of the same thread's last one")
        });
    let all = counts
        .chain(lengths)
        .chain(gaps)
        .chain(faults)
        .chain(losses);
    let partitions = adversary
        .partition
        .iter()
        .flat_map(|it| partition(it, times));
    all.chain(crashes).chain(partitions).chain(clocks).collect()
}

pub(super) fn in_flight(service: &ServiceDecl) -> Option<String> {
    let max = service.delay?.under_way?;
    let messages = counted(max, "message");
    Some(format!(
        "at most {messages} in flight from a thread to a server of {}",
        service.name
    ))
}

pub(super) fn crash(rule: &CrashDecl) -> Option<String> {
    let count = rule.count?;
    let what = match (rule.stays_down, count) {
        (true, 1) => "1 crash".to_string(),
        (true, _) => format!("{count} crashes"),
        (false, _) => counted(count, "restart"),
    };
    Some(format!("at most {what} of {}", rule.of.join(", ")))
}

pub(super) fn partition(rule: &PartitionDecl, times: &Times) -> Vec<String> {
    let between = match &rule.between[..] {
        [] => String::new(),
        between => format!(" between {}", between.join(" and ")),
    };
    let count = rule
        .count
        .map(|count| format!("at most {}{between}", counted(count, "partition")));
    let length = rule.length.map(|ticks| {
        let ticks = times.described(ticks);
        format!("no partition longer than {ticks}")
    });
    count.into_iter().chain(length).collect()
}

pub(super) fn clocks(decl: &ClockDecl, times: &Times) -> Vec<String> {
    let of = decl.of.as_ref().map(|of| format!(" of {of}"));
    let of = of.unwrap_or_default();
    let offset = decl.offset.as_ref().and_then(|(offset, _)| match offset {
        Offset::Any | Offset::Apart(0) => None,
        Offset::Apart(ticks) => Some(format!(
            "clocks{of} at most {} apart",
            times.described(*ticks)
        )),
        Offset::OneOf(all) if times.is_timed() => {
            let sign = |it: i16| if it < 0 { "-" } else { "" };
            let all = all
                .iter()
                .map(|it| sign(*it).to_string() + &times.described(it.unsigned_abs()));
            Some(format!(
                "clocks{of} {} ahead",
                Vec::from_iter(all).join(" or ")
            ))
        }
        Offset::OneOf(all) => {
            let all: Vec<String> = all.iter().map(ToString::to_string).collect();
            Some(format!("clocks{of} {} ticks ahead", all.join(" or ")))
        }
    });
    let rate = decl
        .rate
        .as_ref()
        .filter(|(rates, _)| rates[..] != [Rate::TRUE]);
    let rate = rate.map(|(rates, _)| {
        if let Some(drift) = drift(rates).filter(|_| times.is_timed()) {
            return format!("clocks{of} that drift by at most {}", drift.percentage());
        }
        let rates: Vec<String> = rates.iter().map(ToString::to_string).collect();
        format!("clocks{of} that run at {}", rates.join(" or "))
    });
    let jump = decl.jump.as_ref().and_then(|(jump, _)| {
        let far = times.described(std::cmp::max_by_key(jump.ahead, jump.back, |it| {
            times.length(*it)
        }));
        match jump.times {
            Some(0) => None,
            Some(times) => {
                let jumps = counted(times, "jump");
                Some(format!("at most {jumps} of clocks{of}, by at most {far}"))
            }
            None => Some(format!("no jump of clocks{of} by more than {far}")),
        }
    });
    offset.into_iter().chain(rate).chain(jump).collect()
}

/// Returns the drift if there are two rates at the same distance from 1. For example, 0.99 and 1.01 give 1%.
fn drift(rates: &[Rate]) -> Option<Fraction> {
    let excess = |rate: &Rate| {
        let (own, of) = (i64::from(rate.own), i64::from(rate.of));
        Fraction::from(own - of).over(of.into())
    };
    let [slow, fast] = rates else { return None };
    let (slow, fast) = (excess(slow)?, excess(fast)?);
    (slow.plus(fast)? == 0.into()).then(|| slow.max(fast))
}

fn count(rule: &PauseDecl) -> Option<String> {
    let count = rule.count?;
    Some(format!(
        "at most {}{}",
        counted(count, "pause"),
        owner_suffix(rule)
    ))
}

fn length(rule: &PauseDecl, times: &Times) -> Option<String> {
    let length = rule.length?;
    Some(format!(
        "no pause{} longer than {}",
        owner_suffix(rule),
        times.described(length)
    ))
}

pub(super) fn owner_suffix(rule: &PauseDecl) -> String {
    if rule.of.is_empty() {
        String::new()
    } else {
        format!(" of {}", rule.of.join(", "))
    }
}

/// A budget of zero is not a bound: the fault is not part of the model.
pub(super) fn fault(rule: &FaultDecl) -> Option<String> {
    let budget = rule.budget.filter(|budget| *budget > 0)?;
    let name = format!("{}.{}", rule.service, rule.fault);
    Some(format!("at most {}", counted(budget, &name)))
}

pub(super) fn loss(rule: &LossDecl) -> Option<String> {
    let budget = rule.budget?;
    let (what, of) = lost(rule);
    Some(format!("at most {} of {of}", counted(budget, what)))
}

pub(super) fn lost(rule: &LossDecl) -> (&'static str, String) {
    let what = match rule.what {
        LossKind::Request => "lost request",
        LossKind::Answer => "lost answer",
        // A rule that loses nothing duplicates requests instead.
        LossKind::Nothing => "doubled request",
    };
    let of = match &rule.operation {
        Some(operation) => format!("{}.{operation}", rule.service),
        None => rule.service.clone(),
    };
    (what, of)
}
