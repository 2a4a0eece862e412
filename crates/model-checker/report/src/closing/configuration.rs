//! Chooses the closing block of one configuration by its kind, and fills the block of one property in a CI report.
//!
//! The *closing block* ends a report with the result and with fields such as `Cause`, `Fix` and
//! `Next`. A *row* is the result for one property. The *invocation* is the user's command line,
//! from which the suggested commands are built.

use fencepost_check::advice::compare::Comparison;
use fencepost_check::{CheckResult, Conclusion, Kind, PropertyResult};
use fencepost_output::block::{Block, Field};

use crate::closing::fields::{self, Compare};
use crate::closing::{model, verdict};
use crate::counterexample::explanation;
use crate::hints::fix;
use crate::invocation::Invocation;
use crate::storage;

/// Builds the closing block. `compare` replays the counterexample that the block explains in
/// another configuration, such as the fix. Without an `invocation`, the block does not suggest any
/// commands.
pub(crate) fn block(
    check: &CheckResult,
    invocation: Option<&Invocation>,
    verbose: bool,
    compare: impl Compare,
) -> Block {
    let (block, next) = match check.kind() {
        Kind::Storage(own) => (
            storage::closing::block(own, verbose, compare),
            invocation.map(|invocation| storage::closing::commands(own, invocation, verbose)),
        ),
        Kind::Model | Kind::Variant => (
            model::block(check, verbose, compare),
            invocation.map(|invocation| model::commands(check, invocation, verbose)),
        ),
    };
    block.with_commands(next.unwrap_or_default())
}

pub(crate) fn with_commands(check: &CheckResult, invocation: &Invocation, verbose: bool) -> Block {
    block(check, Some(invocation), verbose, |row| {
        Comparison::of_row(check, row)
    })
}

/// Builds the block for one property. If the property passes, the block has only the result.
pub(crate) fn of_property(
    check: &CheckResult,
    row: &PropertyResult,
    invocation: &Invocation,
) -> Block {
    let mut block = Block::new(row.status.conclusion(), verdict::sentence(row));
    if block.conclusion == Conclusion::Holds {
        return block;
    }
    block.add(Field::Cause, explanation::cause(row));
    block.add(
        Field::Replay,
        Comparison::of_row(check, row).map(fields::compared),
    );
    block.next.push(invocation.recheck(&row.plan, row.id));
    block
        .next
        .extend(fix::commands(check, Some(row.id), invocation));
    block.add(Field::Fix, fix::sentences(check, Some(row.id)));
    block.add(Field::Scope, fix::unfinished(check, Some(row.id)));
    block
}
