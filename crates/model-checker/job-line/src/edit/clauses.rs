//! The edits that add a phrase to one operation, or remove a phrase from it.
//!
//! An *edit* is a small change to a job that the search for a fix tries. A *phrase* is an option of an operation, such as
//! `with key` in `call mail with key`. A write to a row is *blind* if the job has not read that row before. A *token* is a
//! fencing token.

use super::Edit;
use crate::job::{Job, Position};
use crate::operation::Operation;
use crate::trigger::Trigger;

/// Applies the edit to the operation at `position`, and does nothing if the edit does not fit that operation. `all` has all jobs
/// of the check.
pub(super) fn change(edit: Edit, job: &mut Job, position: Position, all: &[Job]) {
    let blind = Vec::from_iter(job.blind_rows(position).cloned());
    // `rest` is a second operation, which is needed if the edit splits a write in two.
    let (mut changed, mut rest) = (job.at(position).clone(), None);
    match &mut changed {
        Operation::Lock { is_try, .. } => {
            // `WaitForLock` removes the `try`, but only in a job that handles messages.
            *is_try &= edit != Edit::WaitForLock || job.trigger != Trigger::Message;
        }
        Operation::Call {
            with_key: with_key @ false,
            at_least_once,
            at_most_once,
            ..
        } => {
            let can_repeat = job.trigger != Trigger::Request && !*at_least_once;
            *with_key |= edit == Edit::AddKey && can_repeat;
            *at_least_once |= edit == Edit::AllowRepeat && can_repeat;
            *at_most_once |= edit == Edit::AllowLoss;
        }
        Operation::FillCache { with_ttl } => *with_ttl |= edit == Edit::ExpireEntries,
        Operation::Read {
            rows, with_token, ..
        } if edit == Edit::AddReadToken => {
            // A read gets a token only if the job writes one of the same rows with a token.
            let fenced = job.operations().filter(|other| other.has_token());
            *with_token |= fenced
                .flat_map(Operation::written_rows)
                .any(|row| rows.contains(row));
        }
        Operation::Read { from_replica, .. } => *from_replica &= edit != Edit::ReadPrimary,
        // A write gets a token if some job writes one of its rows blindly, because every writer of that row must leave its token
        // there. A lock in the database does not have tokens.
        Operation::Write {
            rows, with_token, ..
        } if edit == Edit::AddToken && !job.operations().any(Operation::is_advisory_lock) => {
            let writes_blind = |other: &Job| {
                let mut blind = other
                    .positions()
                    .flat_map(|position| other.blind_rows(position));
                blind.any(|row| rows.contains(row))
            };
            *with_token |= all.iter().any(writes_blind);
        }
        Operation::Write {
            rows,
            place,
            if_unchanged,
            with_token,
        } if edit == Edit::AddVersion && blind.len() < rows.len() => {
            // `if unchanged` applies only to rows that the job has read. The blind rows move to a second write in the same step.
            *if_unchanged = true;
            rows.retain(|row| !blind.contains(row));
            rest = (!blind.is_empty()).then_some(Operation::Write {
                rows: blind,
                place: place.clone(),
                if_unchanged: false,
                with_token: *with_token,
            });
        }
        _ => {}
    }
    let operations = &mut job.steps[position.step].operations;
    operations.splice(
        position.operation..=position.operation,
        [changed].into_iter().chain(rest),
    );
}
