//! Guesses the annotations that a file of format 4 or older could not or did not have to write.
//!
//! No guess supports a proof. An assumed `want` can lead to a counterexample, and otherwise leaves progress *unknown*.
//! The other guesses only decide whether an outcome that asks for an annotation fails the check or is a warning.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::annotations::Annotations;
use fencepost_language::program::control_flow::{reach_from, successors};
use fencepost_language::program::operands::{Access, Operand};
use fencepost_language::program::site::Site;
use fencepost_language::program::{
    Base, Call, ClientId, CodeId, Domain, Expr, Instruction, Literal, LockId, PathStep, Pc, Place,
    Program,
};

use super::model::Model;

/// Adds the calls that look like requests for a lock and have no `want`.
pub(super) fn assume_wants(program: &mut Program) {
    let assumed = clients(program)
        .flat_map(|it| requests(program, it))
        .into_set();
    program.properties.annotations.assumed_wants = assumed;
}

fn requests(program: &Program, client: ClientId) -> Vec<Site> {
    let (mut before_hold, mut others) = (Vec::new(), Vec::new());
    for code in program.codes_of(client) {
        let lines = lines(program, code);
        for (pc, call) in (0..)
            .zip(lines)
            .filter_map(|(pc, line)| Some((pc, line.request()?)))
        {
            let operation = program.callee(call).code;
            let granted = program.granted_by(operation);
            let is_want =
                |line: &Instruction| matches!(line, Instruction::Want(it) if granted.contains(it));
            let held = |line: &Instruction| match line {
                Instruction::Hold { lock, .. } => granted.get(lock).copied(),
                _ => None,
            };
            let later = reach_from(lines, successors(lines, pc.into()), &|it| {
                held(&lines[it]).is_some()
            });
            let held_next: BTreeSet<LockId> = lines
                .iter()
                .zip(later)
                .filter(|it| it.1)
                .filter_map(|it| held(it.0))
                .into_set();
            let constant = constant_entry(program, call).map(|it| [it].into_set());
            let locks = constant.as_ref().unwrap_or(if held_next.is_empty() {
                &granted
            } else {
                &held_next
            });
            let (Some(&lock), 1) = (locks.first(), locks.len()) else {
                continue;
            };
            if program
                .codes_of(client)
                .flat_map(|it| self::lines(program, it))
                .any(is_want)
            {
                // In a thread that has a `want`, the call must be reachable outside every attempt and critical section.
                let ends = (0..lines.len()).filter(|it| {
                    [Instruction::Drop(lock), Instruction::WaitAny].contains(&lines[*it])
                });
                let is_idle = reach_from(lines, ends.chain([0]).collect(), &|it| {
                    is_want(&lines[it]) || held(&lines[it]).is_some()
                });
                let is_request =
                    lines.iter().any(is_want) && is_idle[usize::from(pc)] && !held_next.is_empty();
                before_hold.extend(
                    (is_request && !program.cleared_by(operation).contains(&lock))
                        .then_some((code, pc, lock)),
                );
            } else if held_next.is_empty() {
                others.push((code, pc, lock));
            } else {
                before_hold.push((code, pc, lock));
            }
        }
    }
    // The others are renewals if some call leads to `hold`.
    others.retain(|other| before_hold.iter().all(|it| it.2 != other.2));
    [before_hold, others].concat()
}

/// The entry of a table of locks that a call names by a constant argument.
fn constant_entry(program: &Program, call: &Call) -> Option<LockId> {
    lines(program, program.callee(call).code)
        .iter()
        .find_map(|line| {
            let Instruction::Grant { place, .. } = line else {
                return None;
            };
            let [
                PathStep::Index(
                    Expr::Load(Place {
                        base: Base::Local(argument),
                        ..
                    }),
                    domain,
                ),
            ] = &place.path[..]
            else {
                return None;
            };
            let offset = match (call.args.get(usize::from(*argument))?, domain) {
                (Expr::Value(Literal::Number(index)), Domain::Number(low, _)) => {
                    usize::try_from(index - low).ok()?
                }
                (Expr::Value(Literal::Choice(index)), _) => usize::from(*index),
                _ => return None,
            };
            program.locks_of(place).nth(offset)
        })
}

impl Model {
    /// Whether a client without `want` can go on asking in a way that the assumed ones do not cover: by a `send` that
    /// waits at the server, or by repeating a call whose lock is not clear.
    #[must_use]
    pub fn has_unclear_request(&self) -> bool {
        let program = &self.program;
        let is_unclear = |code: CodeId, pc: Pc, line: &Instruction| {
            let Some(operation) = line.request().map(|it| program.callee(it)) else {
                return false;
            };
            let lines = lines(program, code);
            let repeats =
                reach_from(lines, successors(lines, pc.into()), &|_| false)[usize::from(pc)];
            match program.granted_by(operation.code).len() {
                0 => false,
                _ if operation.waits && matches!(line, Instruction::Send(_)) => true,
                locks => {
                    locks > 1
                        && (repeats || operation.waits)
                        && program
                            .annotations()
                            .assumed_wants_at(code, pc)
                            .next()
                            .is_none()
                }
            }
        };
        let has_want = |client| {
            program
                .codes_of(client)
                .flat_map(|it| lines(program, it))
                .any(|it| matches!(it, Instruction::Want(_)))
        };
        let mut codes = clients(program)
            .filter(|it| !has_want(*it))
            .flat_map(|it| program.codes_of(it));
        codes.any(|code| {
            (0..)
                .zip(lines(program, code))
                .any(|(pc, line)| is_unclear(code, pc, line))
        })
    }

    /// The model with the `indefinitely`, `under` and `stop` that its author probably means, if its file is older
    /// than those rules.
    #[must_use]
    pub fn with_assumed_annotations(&self) -> Option<Model> {
        self.format.predates_contenders().then_some(())?;
        let mut annotations = self.program.annotations().clone();
        if self.format.predates_annotations() {
            self.assume_format_4(&mut annotations);
        }
        self.assume_format_5(&mut annotations);
        Some(self.annotated(annotations))
    }

    /// The model in which threads share their holds, and acquire again without nesting, wherever they may mean to.
    #[must_use]
    pub fn with_shared_holds(&self) -> Model {
        let mut annotations = self.program.annotations().clone();
        annotations.under.extend(shared_holds(&self.program));
        self.annotated(annotations)
    }

    fn annotated(&self, annotations: Annotations) -> Model {
        let mut model = self.clone();
        Arc::make_mut(&mut model.program).properties.annotations = annotations;
        model
    }

    fn assume_format_5(&self, annotations: &mut Annotations) {
        let program = &self.program;
        annotations.under.extend(shared_holds(program));
        for mark in &annotations.indefinitely {
            let each_lock = || (0..).take(program.locks.len()).map(|it| vec![it]).collect();
            annotations
                .marked_locks
                .entry(*mark)
                .or_insert_with(each_lock);
        }
        annotations.assumes_idle_leaders = true;
        annotations.assumes_beliefs_without_gaps = true;
        let mut operations = program.services.iter().flat_map(|it| &it.operations);
        let forwards = |line: &Instruction| {
            line.request()
                .is_some_and(|it| !program.callee(it).can_write.is_empty())
        };
        annotations.assumes_unrelated_replicas = !operations
            .any(|it| !it.can_write.is_empty() && lines(program, it.code).iter().any(forwards));
    }

    fn assume_format_4(&self, annotations: &mut Annotations) {
        for client in clients(&self.program) {
            annotations
                .indefinitely
                .extend(marks(&self.program, client));
            annotations
                .assumed_stops
                .extend(stops(&self.program, client));
        }
        for (code, pc, lock) in self.program.writes_without_under() {
            let decisions = decisions(&self.program, code);
            let at = if decisions.is_empty() {
                vec![pc]
            } else {
                decisions
            };
            annotations
                .under
                .extend(at.into_iter().map(|pc| (code, pc, lock)));
        }
        annotations.under.extend(shared_releases(&self.program));
        annotations.may_lack_marks = false;
    }
}

/// Where a contender may mean to act for its client: at a `hold`, where it consults a variable of its client, at a `drop`
/// that needs no `want`, and after a `want` as holder.
fn shared_holds(program: &Program) -> Vec<Site> {
    let mut sites = Vec::new();
    for (&(code, lock), contender) in &program.annotations().contenders {
        let lines = lines(program, code);
        let wants = program.codes[usize::from(code)].inner_wants(lock);
        sites.extend(wants.into_iter().map(|pc| (code, pc + 1, lock)));
        if contender.has_rivals {
            let is_idle = reach_from(lines, vec![0], &|it| lines[it] == Instruction::Want(lock));
            let shares = |(_, (line, is_idle)): &(Pc, (&Instruction, bool))| {
                line.holds(lock) || *is_idle && **line == Instruction::Drop(lock)
            };
            let own = (0..)
                .zip(lines.iter().zip(is_idle))
                .filter(shares)
                .map(|it| it.0);
            sites.extend(
                own.chain(decisions(program, code))
                    .map(|pc| (code, pc, lock)),
            );
        }
    }
    sites
}

/// Every loop and wait at which a holder may mean to stay. Two things are defects whatever the marks: a call of the resource that
/// hangs or is retried for ever, and a helper that keeps the lock for a thread which does that.
fn marks(program: &Program, client: ClientId) -> Vec<(CodeId, Pc)> {
    let threads = program.clients[usize::from(client)].threads.clone();
    let threads = threads.map(|it| program.threads[usize::from(it)].code);
    let has_no_end = |code, pc: Pc| {
        let lines = lines(program, code);
        let works = |line: &Instruction| {
            line.request().is_some_and(|call| {
                let it = program.callee(call);
                let has_data = !(it.can_read.is_empty() && it.can_write.is_empty());
                has_data && program.granted_by(it.code).is_empty()
                    || program.locks.iter().all(|it| it.service != call.service)
            })
        };
        let is_retried = (0..).zip(lines).any(|(jump, line)| match *line {
            Instruction::Jump(to) | Instruction::Branch(_, to) => {
                (to..=jump).contains(&pc)
                    && is_retry(lines, jump, to)
                    && lines[usize::from(to)..usize::from(jump)].iter().any(works)
            }
            _ => false,
        });
        let line = &lines[usize::from(pc)];
        is_retried
            || works(line)
                && matches!(line, Instruction::Call(it) if program.callee(it).waits && it.within.is_none())
    };
    let can_hang = |code: &CodeId| {
        (0..)
            .take(lines(program, *code).len())
            .any(|pc| has_no_end(*code, pc))
    };
    // A thread without a `drop` may end and leave the lock to its helpers.
    let drops = |code: CodeId| {
        lines(program, code)
            .iter()
            .any(|it| matches!(it, Instruction::Drop(_)))
    };
    let has_worker = threads.clone().any(|it| can_hang(&it) && drops(it));
    let mut marks = Vec::new();
    for code in threads.filter(|it| !has_worker || can_hang(it)) {
        for (pc, line) in (0..).zip(lines(program, code)) {
            let can_stay = line.can_wait() || line.targets().any(|to| to <= pc);
            marks.extend((can_stay && !has_no_end(code, pc)).then_some((code, pc)));
        }
    }
    marks
}

/// Whether a backward jump only repeats one call, depending on its result.
fn is_retry(lines: &[Instruction], jump: Pc, to: Pc) -> bool {
    let body = lines[usize::from(to)..usize::from(jump)]
        .iter()
        .filter(|it| **it != Instruction::Step);
    let exits = |to: &Pc| *to > jump;
    match body.collect::<Vec<_>>()[..] {
        [Instruction::Call(_)] => matches!(lines[usize::from(jump)], Instruction::Branch(..)),
        [Instruction::Call(_), Instruction::Branch(_, to)] => exits(to),
        [
            Instruction::Call(_),
            Instruction::Branch(_, to),
            Instruction::NextTick | Instruction::Wait { .. },
        ] => exits(to),
        _ => false,
    }
}

/// The threads whose attempt is over when they end: all but those that leave the `hold` to other code.
fn stops(program: &Program, client: ClientId) -> impl Iterator<Item = CodeId> {
    let holds = |code| {
        lines(program, code)
            .iter()
            .any(|it| matches!(it, Instruction::Hold { .. }))
    };
    let has_hold = program.codes_of(client).any(holds);
    program
        .codes_of(client)
        .filter(move |it| holds(*it) || !has_hold)
}

/// The releases that pass on a variable of their client, which the thread that renews the lock can keep up to date.
fn shared_releases(program: &Program) -> Vec<Site> {
    let mut sites = Vec::new();
    for code in clients(program).flat_map(|it| program.codes_of(it)) {
        for pc in decisions(program, code) {
            if let Some(call) = lines(program, code)[usize::from(pc)].request() {
                let locks = program.cleared_by(program.callee(call).code);
                sites.extend(locks.into_iter().map(|lock| (code, pc, lock)));
            }
        }
    }
    sites
}

/// The lines at which a routine reads a variable of its client or node.
fn decisions(program: &Program, code: CodeId) -> Vec<Pc> {
    let reads_state = |line: &Instruction| {
        line.operands().any(|it| matches!(it, Operand::Place(place, Access::Read) if matches!(place.base, Base::Client(_) | Base::Node(_))))
    };
    (0..)
        .zip(lines(program, code))
        .filter(|it| reads_state(it.1))
        .map(|it| it.0)
        .collect()
}

fn lines(program: &Program, code: CodeId) -> &[Instruction] {
    &program.codes[usize::from(code)].lines
}

fn clients(program: &Program) -> impl Iterator<Item = ClientId> + use<> {
    (0..).take(program.clients.len())
}
