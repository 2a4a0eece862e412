//! Gives advice if two leases overlap only because a server's clock ran fast.
//!
//! A statement that grants a lease `for` some time *promises* the lock for that long in real time,
//! unless `promised` gives a shorter time. A fast clock ends the lease before the promise ends, so
//! the next lease overlaps the promise. The *witness* of the violation names the new lease and the
//! earlier leases, each as a `Claim`.

use fencepost_language::program::{CodeId, Instruction, Pc, ServerId};
use fencepost_loader::Model;
use fencepost_oracle::{Claim, Witness};
use fencepost_semantics::interpreter::Observation;
use fencepost_trace::Trace;
use indexmap::IndexSet;

use crate::hints::evidence::statement;
use fencepost_check::source_line;

/// Returns the advice, without a final full stop, or `None` if the violation has another cause.
pub(crate) fn advice(model: &Model, trace: &Trace, witness: &Witness) -> Option<String> {
    let Witness::GrantOverlap(server, conflict) = witness else {
        return None;
    };
    let earlier = conflict.others.iter();
    let (code, pc) = earlier
        .filter(|it| expires_by(trace, *server, it, conflict.new.step))
        .find_map(|it| grant_without_promised(trace, it))?;
    let (_, text) = source_line(model, code, pc);
    let length = text.split_once(" for ").map_or("ttl", |it| it.1.trim());
    Some(format!(
        "{} promises the lock for the full length of the lease in real time, but the server's \
         clock ran fast or jumped ahead, so the lease ended early. If clients rely on only a part \
         of the lease, add `promised {length} - allowance` to that line, where the allowance is \
         the most that the clock can gain during a lease",
        statement(model, code, pc)
    ))
}

/// Whether the server `at` has expired this lease by `step`, without any change to the lease in
/// between. A renewal or a copy could have shortened the lease even on an exact clock.
fn expires_by(trace: &Trace, at: ServerId, lease: &Claim, step: usize) -> bool {
    let steps = trace.steps[lease.step..=step].iter();
    let mut changes = steps.flat_map(|it| &it.seen).filter(|it| {
        matches!(
            **it,
            Observation::Granted { lock, server, client, .. }
            | Observation::Joined { lock, server, client }
            | Observation::Expired { lock, server, client }
            if (lock, server, client) == (lease.lock, at, lease.client)
        )
    });
    matches!(changes.next(), Some(Observation::Granted { .. }))
        && matches!(changes.next(), Some(Observation::Expired { .. }))
}

/// Returns the instruction that granted a lease, if only one instruction can have done so, and it
/// has a `for` but not a `promised`.
fn grant_without_promised(trace: &Trace, lease: &Claim) -> Option<(CodeId, Pc)> {
    let program = trace.program();
    let line = |(code, pc): (CodeId, Pc)| program.codes[code].lines.get(usize::from(pc));
    let executed = trace.steps[lease.step].lines.iter().copied();
    let grants: IndexSet<_> = executed
        .filter(|it| {
            matches!(line(*it), Some(Instruction::Grant { place, joins: false, .. })
                if program.locks_of(place).contains(&lease.lock))
        })
        .collect();
    let only = *grants.first().filter(|_| grants.len() == 1)?;
    matches!(
        line(only),
        Some(Instruction::Grant {
            length: Some(_),
            promised: None,
            ..
        })
    )
    .then_some(only)
}
