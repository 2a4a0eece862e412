//! Names the threads that are still *at work*, that is, in the critical section, when their client has given up the lock.
//!
//! A *witness* is the evidence for a violation, and each of its *claims* says who holds the lock and since which step. A
//! *handler* is client code that runs when a notification arrives.

use fencepost_language::program::Instruction;
use fencepost_oracle::{Claim, Witness};
use fencepost_semantics::interpreter::signal::Agent;

use super::context::Context;
use crate::phrase::plain;

/// Returns a clause such as "A's thread `job` is still working, at `wait 5` (line 30)", if the claim stands for the work of a
/// thread or a handler.
pub(super) fn clause(context: &Context<'_>, claim: &Claim) -> Option<String> {
    let thread = match claim.at_work? {
        Agent::Thread(thread) => thread,
        Agent::Handler(it) => return Some(format!("{}'s handler does its work", context.name(it))),
    };
    let last = context.slice.length - 1;
    let known = &context.program.threads[thread];
    let (client, name) = (context.name(known.client), plain(&known.name));
    if claim.step == last {
        return Some(format!("{client}'s thread `{name}` begins its work"));
    }
    // A label can have a line of its own, so quote the instruction after the label.
    let line = context.place(thread, last).and_then(|(code, pc)| {
        let is_label = context.trace.instruction((code, pc)) == Some(&Instruction::Step);
        context.quote((code, pc + u16::from(is_label)))
    });
    let line = line.map(|it| format!(", at {it}")).unwrap_or_default();
    Some(format!("{client}'s thread `{name}` is still working{line}"))
}

/// One sentence for each such thread of a witness, each followed by a space.
pub(super) fn sentences(context: &Context<'_>, witness: &Witness) -> String {
    let claims = witness.claims().into_iter();
    claims
        .filter_map(|it| Some(clause(context, &it)? + ". "))
        .collect()
}
