//! [`Instruction`]: one effect of a step, and the part of an attempt's memory that it needs.

use super::access::{Keys, Rows};
use crate::rules::MAX_JOBS;

/// A step by its position from 1, so that 0 is before all steps.
pub(super) type StepNumber = u8;

/// Those from `RequireCurrent` on serve only the goal. Where one requires something, the goal is reached without that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Instruction {
    Take(Keys),
    Release(Keys),
    TakeToken,
    /// The rows store the attempt's token.
    Fence(Rows),
    /// The attempt knows the current values, unless a replica has shown it old ones.
    Read(Rows),
    /// Outdates the reads of other attempts.
    Change(Rows),
    /// For `read pending`.
    Finish(Rows),
    Record,

    RequireCurrent(Rows),

    /// The attempt's stamp becomes higher than all others.
    StampGrant,
    /// The stamp becomes the version that a read of this row shows.
    StampVersion(Rows),
    /// The stamp follows if it was the newest version.
    RaiseVersion,
    RequireNewest,
    /// The stamp must not be below the stored one.
    RequireNoOlderStamp,
    /// If `is_per_piece`, only the attempts at the same piece of work compare with it.
    StoreStamp {
        is_per_piece: bool,
    },
    ClearStoredStamp,

    /// Notes whether the reads of these rows lack the change of the [watched](super::team::Member::watched) piece of work.
    NoteLacks(Rows),
    /// The piece of work misses that one if one of these reads lacks its change. A receiver ignores a repeat that `has_key`.
    Miss {
        rows: Rows,
        has_key: bool,
    },
    /// If the read lacks it, the watched piece must not have reached the step of its job that conflicts with this one.
    RequireNoConflict {
        row: Rows,
        steps: [Option<StepNumber>; MAX_JOBS],
    },

    /// Notes that the piece of work has come this far.
    Reach,
    RequireFirstTime,
    /// The piece of work is lost if it has reached `from`, but not `until`.
    Lose {
        from: StepNumber,
        until: StepNumber,
    },
    Restore,

    /// The entry becomes a copy of the attempt's read of this row.
    FillEntry(Rows),
    OutdateEntry,
    DeleteEntry,
}

/// The parts of an attempt's memory that some later instruction reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Live {
    pub current: Rows,
    pub lacks: Rows,
    pub token: bool,
    pub stamp: bool,
}

impl Live {
    pub(super) const ALL: Live = Live {
        current: Rows::MAX,
        lacks: Rows::MAX,
        token: true,
        stamp: true,
    };

    /// Steps back over an instruction. Returns what is left of it without its writes to dead memory.
    pub(super) fn before(&mut self, instruction: Instruction) -> Option<Instruction> {
        use Instruction::*;
        let take = |live: &mut Rows, rows: Rows| {
            let needed = *live & rows;
            *live &= !rows;
            Some(needed).filter(|rows| *rows != 0)
        };
        match instruction {
            Read(rows) => return take(&mut self.current, rows).map(Read),
            NoteLacks(rows) => return take(&mut self.lacks, rows).map(NoteLacks),
            TakeToken => return std::mem::take(&mut self.token).then_some(instruction),
            StampGrant | StampVersion(_) => {
                return std::mem::take(&mut self.stamp).then_some(instruction);
            }
            Fence(_) => self.token = true,
            RequireCurrent(rows) | FillEntry(rows) => self.current |= rows,
            RequireNewest | RequireNoOlderStamp | StoreStamp { .. } => self.stamp = true,
            Miss { rows, .. } | RequireNoConflict { row: rows, .. } => self.lacks |= rows,
            Take(_)
            | Release(_)
            | Change(_)
            | Finish(_)
            | Record
            | RaiseVersion
            | ClearStoredStamp
            | Reach
            | RequireFirstTime
            | Lose { .. }
            | Restore
            | OutdateEntry
            | DeleteEntry => {}
        }
        Some(instruction)
    }
}

impl Instruction {
    /// Whether the goal can be reached through it.
    pub(super) fn can_harm(self) -> bool {
        use Instruction::*;
        matches!(
            self,
            RequireCurrent(_)
                | RequireNewest
                | RequireNoOlderStamp
                | Miss { .. }
                | RequireNoConflict { .. }
                | RequireFirstTime
                | Lose { .. }
                | FillEntry(_)
        )
    }

    /// Whether it neither reads nor changes what another piece of work has.
    pub(super) fn stays_in_piece(self) -> bool {
        use Instruction::*;
        matches!(
            self,
            Record | Reach | RequireFirstTime | Lose { .. } | Restore
        )
    }

    /// The rows of which it tells an old value from the current one.
    pub(super) fn read_rows(self) -> Rows {
        match self {
            Instruction::Read(rows)
            | Instruction::StampVersion(rows)
            | Instruction::NoteLacks(rows) => rows,
            _ => 0,
        }
    }
}
