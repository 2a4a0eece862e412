//! Procedures and queries in the form that the evaluator runs: a control-flow graph of single instructions.
//!
//! A position in it is one number, so the evaluator can return to a choice. Code is translated when it first runs.
//!
//! A *procedure* is a list of blocks of statements, and a *query* computes a value. A *term* is an expression that is prepared for
//! evaluation, and a *test* is a prepared condition. There are three kinds of variables: *slots* make up the state, *scratch*
//! variables last for one transition, and *locals* belong to one procedure.

use std::ops::Range;
use std::slice::from_ref;

use fencepost_language::program::{ClassId, CodeId, Pc};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::CheckId;

use super::term::{Term, Test};
use super::{Block, Event, Expr, Procedure, Query, Stmt, Var};

/// An index into [`Code::instructions`].
pub(super) type Address = usize;

const RETURN: Address = 0;

#[derive(Debug)]
pub struct Code {
    /// The instructions, each with the address of its successor.
    pub(super) instructions: Vec<(Instruction, Address)>,
    pub(super) entry: Address,
    pub(super) locals: usize,
    pub(super) results: Vec<Term>,
}

#[derive(Debug)]
#[repr(u8)]
pub(super) enum Instruction {
    Jump,
    /// Goes to the address if the test holds.
    Branch(Test, Address),
    /// Goes to the address at an index, if that is in range.
    Switch(Term, Vec<Address>),
    SetSlot(u16, Term),
    SetScratch(usize, Term),
    SetLocal(usize, Term),
    /// Chooses one of the alternatives, and assigns it to the local with this index.
    Choose(usize, Alternatives),
    /// The fields are the index of the procedure, the arguments, and the locals that receive the results.
    Call(usize, Vec<Term>, Range<usize>),
    Return,
    Line(CodeId, Pc),
    Side(CodeId, Pc, bool),
    /// An event with its operands.
    Observe(Box<Event>, Vec<Term>),
    Violate(CheckId),
    CountFault,
    Fail(String),
    Discard(Option<Cutoff>),
    Lag(ClassId),
}

#[derive(Debug)]
pub(super) enum Alternatives {
    /// See [`Stmt::Choose`].
    Below(Term),
    /// See [`Stmt::Pick`].
    Where(Vec<Test>),
}

impl Procedure {
    #[inline]
    pub(super) fn code(&self) -> &Code {
        self.code
            .get_or_init(|| Code::new(&self.blocks, self.locals, &self.results))
    }
}

impl Query {
    #[inline]
    pub(super) fn code(&self) -> &Code {
        self.code
            .get_or_init(|| Code::new(from_ref(&self.prelude), self.locals, from_ref(&self.value)))
    }
}

impl Code {
    fn new(blocks: &[Block], locals: usize, results: &[Expr]) -> Code {
        let mut code = Code {
            instructions: vec![(Instruction::Return, RETURN)],
            entry: RETURN,
            locals,
            results: Term::all(results),
        };
        // Each block gets a placeholder `Jump`. Translation goes backwards, so only a goto to an earlier block passes through a
        // placeholder.
        let mut entries: Vec<_> = blocks
            .iter()
            .map(|_| code.push(Instruction::Jump, RETURN))
            .collect();
        for (index, block) in blocks.iter().enumerate().rev() {
            code.entry = code.block(block, RETURN, &entries);
            code.instructions[entries[index]].1 = code.entry;
            entries[index] = code.entry;
        }
        code
    }

    fn push(&mut self, instruction: Instruction, next: Address) -> Address {
        self.instructions.push((instruction, next));
        self.instructions.len() - 1
    }

    /// The address of a block that continues at `next`. `entries` has the targets of gotos.
    fn block(&mut self, block: &[Stmt], next: Address, entries: &[Address]) -> Address {
        block
            .iter()
            .rfold(next, |next, it| self.statement(it, next, entries))
    }

    fn statement(&mut self, stmt: &Stmt, next: Address, entries: &[Address]) -> Address {
        let instruction = match stmt {
            Stmt::Goto(block) => return entries[*block],
            Stmt::If(condition, then, otherwise) => {
                let then = self.block(then, next, entries);
                let otherwise = self.block(otherwise, next, entries);
                return self.branch(condition, then, otherwise);
            }
            Stmt::While(condition, body) => {
                let again = self.push(Instruction::Jump, RETURN);
                let body = self.block(body, again, entries);
                self.instructions[again].1 = self.branch(condition, body, next);
                return again;
            }
            Stmt::Switch(index, cases) => {
                let cases = cases.iter().map(|it| self.block(it, next, entries));
                Instruction::Switch(Term::new(index), cases.collect())
            }
            Stmt::Assign(Var::Slot(slot), it) => Instruction::SetSlot(*slot, Term::new(it)),
            Stmt::Assign(Var::Scratch(at), it) => Instruction::SetScratch(*at, Term::new(it)),
            Stmt::Assign(Var::Local(at), it) => Instruction::SetLocal(*at, Term::new(it)),
            Stmt::SetTimer(timer, it) => {
                Instruction::SetSlot(timer.slot, Term::new(&it.plus(timer.base)))
            }
            Stmt::Choose(var, count) => {
                Instruction::Choose(local(*var), Alternatives::Below(Term::new(count)))
            }
            Stmt::Pick(var, conditions) => {
                let tests = conditions.iter().map(Test::new).collect();
                Instruction::Choose(local(*var), Alternatives::Where(tests))
            }
            Stmt::Call {
                procedure,
                args,
                results,
            } => Instruction::Call(*procedure, Term::all(args), results.clone()),
            Stmt::Observe(event) => {
                let mut operands = Vec::new();
                event.observation(|it| {
                    operands.push(Term::new(it));
                    1
                });
                Instruction::Observe(event.clone(), operands)
            }
            Stmt::Violate(property) => Instruction::Violate(*property),
            Stmt::CountFault => Instruction::CountFault,
            Stmt::Fail(error) => Instruction::Fail(error.clone()),
            Stmt::Discard(cutoff) => Instruction::Discard(*cutoff),
            Stmt::Lag(class) => Instruction::Lag(*class),
            Stmt::Line(code, pc) => Instruction::Line(*code, *pc),
            Stmt::Side(code, pc, side) => Instruction::Side(*code, *pc, *side),
        };
        self.push(instruction, next)
    }

    fn branch(&mut self, condition: &Expr, then: Address, otherwise: Address) -> Address {
        self.push(Instruction::Branch(Test::new(condition), then), otherwise)
    }
}

fn local(var: Var) -> usize {
    match var {
        Var::Local(index) => index,
        Var::Slot(_) | Var::Scratch(_) => unreachable!("a choice assigns a local"),
    }
}
