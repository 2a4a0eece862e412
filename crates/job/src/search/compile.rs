//! Compiles the jobs for one goal, and leaves out what makes no difference to it.

use super::access::{Access, Accesses, Rows, members, union};
use super::goal::Goal;
use super::instruction::{Instruction, Live};
use super::monitors::{Monitor, number};
use super::program::{CompiledJob, CompiledStep, Program, Transaction};
use super::reductions::{Conditions, Reductions};
use crate::design::Design;
use crate::job::Job;
use crate::operation::Operation;
use crate::rules::{MAX_JOBS, MAX_ROWS};

struct Compiler<'a> {
    monitor: Monitor<'a>,
    reductions: Reductions,
    conditions: Conditions,
    pending_rows: Rows,
}

pub(super) fn program(
    design: &Design,
    accesses: &Accesses,
    goal: Goal,
    conditions: Conditions,
    reductions: Reductions,
) -> Program {
    let mut compiler = Compiler {
        monitor: Monitor {
            design,
            accesses,
            goal,
            milestones: [0; MAX_JOBS],
            acted_on: 0,
        },
        reductions,
        conditions,
        pending_rows: union(accesses.jobs.iter().flatten().map(|access| access.pending)),
    };
    let mut jobs = Vec::from_iter((0..design.jobs.len()).map(|index| compiler.job(index)));
    let steps = || jobs.iter().flat_map(|job| &job.steps);
    let instructions = || steps().flat_map(|step| &step.transaction.instructions);
    let replicated_rows = union(steps().map(|step| step.replicated_rows));
    let read_rows = union(instructions().map(|instruction| match instruction {
        Instruction::Read(rows) => *rows,
        _ => 0,
    }));
    let has_counters = instructions().any(|instruction| {
        use Instruction::*;
        matches!(instruction, TakeToken | StampGrant | RaiseVersion)
    });
    for (index, job) in jobs.iter_mut().enumerate() {
        compiler.reduce(index, job, read_rows | replicated_rows);
    }
    let mut steps = jobs.iter().flat_map(|job| &job.steps);
    let has_independent_pieces = steps.all(|step| {
        step.transaction
            .instructions
            .iter()
            .all(|own| own.stays_in_piece())
    });
    Program {
        goal,
        has_independent_pieces,
        jobs,
        faults: design.faults.clone(),
        per_piece_keys: accesses.per_piece_keys,
        expiring_keys: accesses.expiring_keys,
        replicated_rows,
        has_counters,
        reductions,
    }
}

impl Compiler<'_> {
    fn job(&mut self, index: usize) -> CompiledJob {
        let Monitor {
            design, accesses, ..
        } = self.monitor;
        let job = &design.jobs[index];
        let mut steps = Vec::from_iter((0..=job.steps.len()).map(|step| CompiledStep {
            number: number(step),
            can_be_late: step < job.steps.len() && design.can_be_late(job, step),
            ..CompiledStep::default()
        }));
        self.monitor.acted_on = 0;
        let (mut kept_keys, mut deciding_steps) = (0, [None; MAX_ROWS]);
        for access in &accesses.jobs[index] {
            let step = &mut steps[access.position.step];
            (step.transaction.instructions).extend(self.monitor.instructions(index, access));
            self.add_operation(job, access, step);
            kept_keys = kept_keys & !access.unlocked | access.locked;
            members(access.decided).for_each(|row| deciding_steps[row] = Some(step.number));
        }
        let mut live = Live::default();
        for step in steps.iter_mut().rev() {
            self.forget(step, &mut live);
            let told_apart = step
                .transaction
                .instructions
                .iter()
                .map(|own| own.read_rows());
            step.replicated_rows &= union(told_apart) | step.transaction.pending_rows;
        }
        CompiledJob {
            trigger: job.trigger,
            steps,
            kept_keys,
            deciding_steps,
            required_step: self.monitor.required_step(index),
            can_harm: false,
            is_relevant: true,
        }
    }

    fn add_operation(&self, job: &Job, access: &Access, step: &mut CompiledStep) {
        use Instruction::*;
        let (operation, transaction) = (job.at(access.position), &mut step.transaction);
        let (locked, unlocked) = (
            access.locked & self.conditions.keys,
            access.unlocked & self.conditions.keys,
        );
        let fenced = if operation.has_token() {
            access.learnt & self.conditions.rows
        } else {
            0
        };
        let finished = access.changed & access.known & self.pending_rows;
        let has_record =
            self.conditions.has_record && job.operations().any(Operation::tests_record);
        transaction.guarding_keys = access.guarding & self.conditions.keys;
        transaction.pending_rows |= access.pending;
        transaction.tests_record |= has_record && operation.tests_record();
        (transaction.wanted_key, transaction.is_try) = (locked, locked != 0 && operation.is_try());
        transaction.compared_rows |= access.compared & self.conditions.rows;
        transaction.fenced_rows |= fenced;
        step.replicated_rows = if operation.is_from_replica() {
            access.read
        } else {
            0
        };
        let effects = [
            (locked != 0, Take(locked)),
            (access.locked != 0, TakeToken),
            (unlocked != 0, Release(unlocked)),
            (fenced != 0, Fence(fenced)),
            (access.changed != 0, Change(access.changed)),
            (access.learnt != 0, Read(access.learnt)),
            (finished != 0, Finish(finished)),
            (has_record && operation.sets_record(), Record),
        ];
        let effects = effects
            .into_iter()
            .filter_map(|(is_meant, effect)| is_meant.then_some(effect));
        transaction.instructions.extend(effects);
    }

    /// Steps back over a step, after which `live` is live.
    fn forget(&self, step: &mut CompiledStep, live: &mut Live) {
        if !self.reductions.forgets {
            (step.live, step.used) = (Live::ALL, Live::ALL);
            return;
        }
        let Transaction {
            instructions,
            compared_rows,
            ..
        } = &mut step.transaction;
        let needed = instructions.iter().rev().filter_map(|instruction| {
            step.used.before(*instruction);
            live.before(*instruction)
        });
        *instructions = needed.collect();
        instructions.reverse();
        step.used.current |= *compared_rows;
        live.current |= *compared_rows;
        step.live = *live;
    }

    /// The part that depends on all jobs. A change makes a difference only to the `observed` rows.
    fn reduce(&self, index: usize, job: &mut CompiledJob, observed: Rows) {
        let (end, milestones) = (job.steps.len() - 1, self.monitor.milestones[index]);
        let (mut position, mut follows_merged) = (0.., false);
        job.steps.retain_mut(|step| {
            let position = position.next().unwrap_or(end);
            let instructions = &mut step.transaction.instructions;
            instructions
                .retain(|own| !matches!(own, Instruction::Change(rows) if rows & observed == 0));
            instructions.extend(
                (position < end && milestones >> position & 1 == 1).then_some(Instruction::Reach),
            );
            let is_merged = self.reductions.merges_steps
                && position < end
                && step.transaction == Transaction::default();
            step.can_time_out = follows_merged || position < end && !step.can_be_late;
            follows_merged = is_merged;
            !is_merged
        });
        let instructions = || {
            job.steps
                .iter()
                .flat_map(|step| &step.transaction.instructions)
        };
        job.can_harm = self.monitor.goal == Goal::Deadlock
            || job.required_step != 0
            || instructions().any(|instruction| instruction.can_harm());
        job.is_relevant = instructions().any(|instruction| *instruction != Instruction::Record);
    }
}
