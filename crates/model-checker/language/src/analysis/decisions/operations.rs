//! What an operation does with a value that its caller has read in an earlier call.
//!
//! This is part of the analysis of stale decisions (check-then-act races). An *operation* is the code that a service runs for a call,
//! and a *protected value* is a `data` field of a service. An *action* is a write or an `effect`. A *snapshot* is what a read returns,
//! and a write is *blind* if it is not computed from a read.

use std::collections::BTreeSet;

use crate::program::control_flow::{ends, reach_from, successors};
use crate::program::{
    Base, Basis, CodeId, DataId, DataPlace, Expr, Instruction, PathStep, Place, Program, Type,
};

/// A protected value, with all of its replicas.
pub(super) struct Value<'a> {
    pub(super) program: &'a Program,
    pub(super) replicas: Vec<DataId>,
}

/// What has happened on a path through an operation.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Path {
    has_read: bool,
    has_tested: bool,
    has_acted: bool,
}

pub(super) fn is_action(line: &Instruction) -> bool {
    matches!(line, Instruction::Write(..) | Instruction::Effect(..))
}

impl Value<'_> {
    fn may_be(&self, place: &DataPlace) -> bool {
        let values = place.values(&self.program.data);
        values.iter().any(|data| self.replicas.contains(data))
    }

    fn must_be(&self, place: &DataPlace) -> bool {
        let values = place.values(&self.program.data);
        values.iter().all(|data| self.replicas.contains(data))
    }

    /// Whether a line reads the value, or takes a snapshot of it for a local variable or a write.
    pub(super) fn may_read(&self, line: &Instruction) -> bool {
        let has_snapshot = |source: &Expr| {
            let mut parts = source.subexpressions();
            parts.any(|part| matches!(part, Expr::SnapshotOf(place) if self.may_be(place)))
        };
        match line {
            Instruction::Read(place) => self.may_be(place),
            Instruction::Set(place, source) => {
                matches!(place.base, Base::Local(_)) && has_snapshot(source)
            }
            Instruction::Write(_, Basis::Copy(source)) => has_snapshot(source),
            _ => false,
        }
    }

    pub(super) fn may_write(&self, line: &Instruction) -> bool {
        matches!(line, Instruction::Write(place, _) if self.may_be(place))
    }

    pub(super) fn may_write_blindly(&self, line: &Instruction) -> bool {
        matches!(line, Instruction::Write(place, Basis::Blind) if self.may_be(place))
    }

    /// Whether an operation can read the value, and then reach a line that passes `is_end` without writing the value.
    pub(super) fn is_read_before(&self, code: CodeId, is_end: fn(&Instruction) -> bool) -> bool {
        let lines = &self.program.codes[code].lines;
        lines.iter().enumerate().any(|(at, line)| match line {
            Instruction::Read(read) if self.may_be(read) => {
                let writes = |at| matches!(&lines[at], Instruction::Write(to, _) if to == read);
                let reached = lines.iter().zip(reach_from(lines, vec![at], &writes));
                reached
                    .into_iter()
                    .any(|(line, is_reached)| is_reached && is_end(line))
            }
            _ => false,
        })
    }

    /// Whether an operation can write or have an effect that relies on its caller's read of the value.
    ///
    /// A path does not rely on that read if it writes the value without reading it again, because `lost-update` judges
    /// that write. Nor does it if it reads the value again and [tests it](Value::is_tested_at).
    /// A blind write of the value relies on the read only if the caller uses the answer to that read.
    pub(super) fn is_relied_on(&self, code: CodeId, is_used: bool) -> bool {
        let mut todo = vec![(code, 0, Path::default())];
        let mut visited = BTreeSet::new();
        while let Some((code, at, mut path)) = todo.pop() {
            let lines = &self.program.codes[code].lines;
            let Some(line) = lines.get(at).filter(|_| visited.insert((code, at, path))) else {
                continue;
            };
            path.has_read |= self.may_read(line);
            match line {
                Instruction::Write(place, Basis::Blind) if self.must_be(place) => {
                    path.has_acted |= is_used;
                }
                Instruction::Write(place, _) if self.must_be(place) && !path.has_read => continue,
                Instruction::Send(call) => todo.push((self.program.callee(call).code, 0, path)),
                _ => {
                    path.has_tested |= !path.has_acted && self.is_tested_at(code, at);
                    path.has_acted |= is_action(line);
                }
            }
            let next = successors(lines, at);
            if (ends(line) || next.is_empty())
                && path.has_acted
                && !(path.has_read && path.has_tested)
            {
                return true;
            }
            todo.extend(next.into_iter().map(|at| (code, at, path)));
        }
        false
    }

    /// Whether a line can prevent all actions of its operation by testing the contents of the value, as
    /// `refuse if left is 0` does.
    fn is_tested_at(&self, code: CodeId, at: usize) -> bool {
        let lines = &self.program.codes[code].lines;
        let Instruction::Branch(condition, _) = &lines[at] else {
            return false;
        };
        let can_act = |from: usize| {
            let mut reached = lines.iter().zip(reach_from(lines, vec![from], &|_| false));
            reached.any(|(line, is_reached)| {
                is_reached && (is_action(line) || line.request().is_some())
            })
        };
        let mut tested = condition.places();
        tested.any(|place| self.has_contents_in(code, place))
            && !successors(lines, at).into_iter().all(can_act)
    }

    /// Whether a variable that an operation uses stands for the contents of the value. A write of the value must change
    /// the variable. The variable must not merely record who has called, as a fence or a deduplication record does.
    fn has_contents_in(&self, code: CodeId, variable: &Place) -> bool {
        let program = self.program;
        let is_by_caller = |step: &PathStep| matches!(step, PathStep::Index(Expr::Caller, _));
        let is_plain = matches!(
            variable.ty,
            Type::YesNo
                | Type::Number { .. }
                | Type::Choice { .. }
                | Type::Queue(..)
                | Type::Set(..)
        );
        let changes = |line: &Instruction| match line {
            Instruction::Set(place, new) if place.base == variable.base => {
                matches!(new, Expr::Value(_)) || new.places().any(|old| old.base == place.base)
            }
            Instruction::Push(place, _) | Instruction::Remove(place, _) => {
                place.base == variable.base
            }
            _ => false,
        };
        let services = program.services.iter().map(|service| &service.operations);
        let mut siblings = services
            .filter(|operations| operations.iter().any(|operation| operation.code == code))
            .flatten()
            .map(|operation| &program.codes[operation.code].lines);
        is_plain
            && matches!(variable.base, Base::Server(_) | Base::Shared(_))
            && !variable.path.iter().any(is_by_caller)
            && siblings.any(|lines| {
                lines.iter().any(|line| self.may_write(line)) && lines.iter().any(changes)
            })
    }
}
