//! Says for which numbers of clients a verdict holds, in a check that asks for any number.
//!
//! `--clients any` uses an *abstraction*, a simplified model whose proofs hold for any number of
//! clients. It stores *views*, each of which is the global state together with two clients. A
//! *join* applies the step of a further client to a view. If the abstraction does not prove a
//! property, searches with fixed numbers of clients show how far the property holds. A *row* is the
//! result for one property.

use fencepost_check::{AbstractionFailure, CheckResult, ClientScope, PropertyResult};
use fencepost_document::wording::{counted, grouped};
use fencepost_trace::escape::printable;

const ANY: &str = "any number of clients";

/// What the verdict is about: "any number of clients" or "2 clients".
pub(crate) fn scope(row: &PropertyResult) -> Option<String> {
    Some(match row.clients.as_ref()? {
        ClientScope::Any | ClientScope::Undecided { .. } => ANY.to_owned(),
        ClientScope::Exactly(count) => counted(count, "client"),
    })
}

/// The heading of the verdicts with this scope, with what their proofs assume.
pub(crate) fn heading(check: &CheckResult, scope: &str) -> String {
    let all = check.any_clients.as_ref().filter(|_| scope == ANY);
    match all.map_or(&[][..], |it| &it.views.assumptions) {
        [] => format!("For {scope}:"),
        assumed => printable(&format!("For {scope}, if {}:", assumed.join(" and "))),
    }
}

/// The largest number of clients up to which an undecided property is proved.
pub(crate) fn largest_proved(row: &PropertyResult) -> Option<usize> {
    let ClientScope::Undecided { proved, .. } = row.clients.as_ref()? else {
        return None;
    };
    (1..).take_while(|it| proved.contains(it)).last()
}

/// Says for which numbers of clients an undecided property is proved, and why it is not proved for
/// more.
pub fn obstacle(row: &PropertyResult) -> Option<String> {
    let ClientScope::Undecided {
        proved,
        abstraction,
        stopped,
    } = row.clients.as_ref()?
    else {
        return None;
    };
    let numbers: Vec<_> = proved.iter().map(ToString::to_string).collect();
    // Say "up to n" only if the proved numbers are exactly 1 to n.
    let proved = match largest_proved(row).filter(|it| *it == proved.len()) {
        Some(largest) => format!("up to {}", counted(largest, "client")),
        None => counted(numbers.join(", "), "client"),
    };
    let abstraction = match abstraction {
        AbstractionFailure::Unsupported(construct, place) => {
            let place = place.as_ref().map(|it| format!(" ({it})"));
            let place = place.unwrap_or_default();
            format!("the proof for any number of clients does not cover {construct}{place}")
        }
        AbstractionFailure::Imprecise => {
            "the proof for any number of clients uses a simplified model, which reaches a \
             violation or a bound; that may be a false alarm, or it may need more clients"
                .to_owned()
        }
        AbstractionFailure::Limit(limit) => {
            format!("{limit} stopped the proof for any number of clients")
        }
        AbstractionFailure::Partial(from) => {
            format!("there is no violation with {from} or more clients either")
        }
    };
    let stopped = stopped.as_ref();
    let stopped = stopped.map(|(count, why)| format!("; with {}, {why}", counted(count, "client")));
    Some(printable(&format!(
        "no violation with {proved}; {abstraction}{}",
        stopped.unwrap_or_default()
    )))
}

/// The size of the abstraction as a sentence, or `None` if the abstraction was not searched.
pub(crate) fn summary(check: &CheckResult) -> Option<String> {
    let all = check.any_clients.as_ref()?;
    let count = |number: u64| grouped(usize::try_from(number).unwrap_or(usize::MAX));
    (all.views.views > 0).then(|| {
        format!(
            "For {ANY}: {} of {}, {}.",
            counted(count(all.views.views), "view"),
            counted(all.views.from, "client"),
            counted(count(all.views.joins), "join")
        )
    })
}
