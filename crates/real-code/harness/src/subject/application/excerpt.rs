//! Chooses the steps of a failing run that a short report shows.
//!
//! A *remark* is a comment in the timeline, and comes with the number of steps that precede it. The *targets* are the keys and tables
//! that matter for the failure. A *copy* is one running instance of the application under test. An *exchange* is a request with its
//! reply.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};

use fencepost_document::collections::IntoTree;
use fencepost_document::wording::truncated;

use super::writes::Targets;
use crate::findings::{Action, Excerpt, Pattern, Step, with_answer};
use crate::runner::record::{Exchange, Record};
use crate::server::codec::text::shortened_request;

/// The maximum number of rows in an excerpt, including the remarks.
const MOST_ROWS: usize = 40;
const LONGEST_REQUEST: usize = 130;
const LONGEST_REPLY: usize = 60;
/// How many steps of the same copy precede a marked write or a fault.
const CONTEXT: usize = 4;

/// Steps are shown in this order, as long as there is room.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Relevance {
    /// A fault, a step with a remark, or the step `result`.
    Marked,
    /// One of the same copy's last steps before a marked step.
    Context,
    /// A request that names one of the targets.
    Target,
    /// An exit, an expiry, or the end of a fault.
    Event,
    /// Any other step. These steps are shown only if there is room for all of them.
    Other,
}

/// Shortens the text of a step. Of a long pipeline, only the commands that name one of the `targets` are kept.
fn shortened(step: &Step, exchange: Option<&&Exchange>, targets: &Targets) -> Step {
    let text = match (exchange, &step.server) {
        (Some(exchange), Some(server)) => {
            let heading = format!("#{} {server}:", exchange.point.request);
            let request = format!("{heading} {}", exchange.request);
            if step.text.len() > LONGEST_REQUEST
                && exchange.accesses.len() > 1
                && targets.has_any_of(exchange)
            {
                let accesses = exchange.accesses.iter();
                let named = accesses.filter(|access| targets.has(exchange.point.node, access));
                let named = Vec::from_iter(named.map(|access| &access.text[..])).join("; ");
                let request = format!("{heading} …; {named}; …");
                shortened_request(&request, LONGEST_REQUEST + LONGEST_REPLY)
            } else if exchange.reply.is_empty() {
                shortened_request(&request, LONGEST_REQUEST + LONGEST_REPLY)
            } else {
                let is_error = exchange.operations.is_empty();
                let longest = if is_error {
                    LONGEST_REQUEST
                } else {
                    LONGEST_REPLY
                };
                let reply = truncated(&exchange.reply, longest);
                with_answer(&shortened_request(&request, LONGEST_REQUEST), &reply)
            }
        }
        _ => shortened_request(&step.text, LONGEST_REQUEST + LONGEST_REPLY),
    };
    Step {
        text,
        pattern: None,
        ..step.clone()
    }
}

/// Chooses the steps to show from the steps before `end`, and adds the step `result`.
pub(super) fn excerpt(
    record: &Record,
    targets: &Targets,
    remarks: &[(usize, String)],
    end: usize,
    result: Option<usize>,
) -> Excerpt {
    let steps = &record.steps;
    let exchanges =
        HashMap::<_, _>::from_iter(record.exchanges.iter().map(|it| (it.point.at.step, it)));
    let faults = (0..end).filter(|it| steps[*it].action == Action::Fault);
    let writes = remarks.iter().filter_map(|it| it.0.checked_sub(1));
    let marked = faults.chain(writes).chain(result).into_set();
    let context = HashSet::<_>::from_iter(marked.iter().flat_map(|&mark| {
        let own = (0..mark)
            .rev()
            .filter(move |it| steps[*it].worker == steps[mark].worker);
        let own = own.filter(|it| steps[*it].action != Action::Notice);
        own.take(CONTEXT)
    }));
    let mut seen = HashSet::new();
    let relevance = |index: usize| {
        let (step, exchange) = (&steps[index], exchanges.get(&index));
        // Writes have no pattern, but an expiry can repeat too.
        let identity = step
            .pattern
            .clone()
            .or_else(|| step.server.is_none().then(|| Pattern::of_text(&step.text)));
        let is_repeated = identity.is_some_and(|it| !seen.insert((step.worker, it)));
        let relevance = match () {
            () if marked.contains(&index) => Relevance::Marked,
            () if context.contains(&index) => Relevance::Context,
            () if is_repeated || index >= end => return None,
            () if exchange.is_some_and(|it| targets.has_any_of(it)) => Relevance::Target,
            () if step.server.is_none() => Relevance::Event,
            () => Relevance::Other,
        };
        // Among equally relevant steps, the later steps are kept.
        Some((relevance, Reverse(index)))
    };
    let mut ranked = Vec::from_iter((0..steps.len()).filter_map(relevance));
    let room = MOST_ROWS - remarks.len();
    if ranked.len() > room {
        ranked.retain(|it| it.0 != Relevance::Other);
        ranked.sort();
        ranked.truncate(room);
    }
    let shown = ranked
        .into_iter()
        .map(|(_, Reverse(index))| index)
        .into_set();
    Excerpt {
        steps: shown
            .iter()
            .map(|it| shortened(&steps[*it], exchanges.get(it), targets))
            .collect(),
        remarks: remarks
            .iter()
            .map(|(at, text)| (shown.range(..at).count(), text.clone()))
            .collect(),
    }
}
