//! The edits that add a phrase to one operation, or remove a phrase from it.

use super::Edit;
use crate::job::{Job, Position};
use crate::operation::Operation;
use crate::trigger::Trigger;

pub(super) fn change(edit: Edit, job: &mut Job, position: Position, all: &[Job]) {
    let blind = Vec::from_iter(job.blind_rows(position).cloned());
    let (mut changed, mut rest) = (job.at(position).clone(), None);
    match &mut changed {
        Operation::Lock { is_try, .. } => {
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
            let fenced = job.operations().filter(|other| other.has_token());
            *with_token |= fenced
                .flat_map(Operation::written_rows)
                .any(|row| rows.contains(row));
        }
        Operation::Read { from_replica, .. } => *from_replica &= edit != Edit::ReadPrimary,
        // Every writer of the row must leave its token there. A lock in the database has no tokens.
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
