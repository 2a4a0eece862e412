//! The instructions of one step, each with its source line, and the step's reads and writes.
//!
//! The step's *journal* lists those reads and writes in order, and has an entry for each branch that a server evaluates.

use std::ops::Range;

use fencepost_language::program::{CodeId, Instruction, Pc, Program, ServerId, ServiceId};
use fencepost_loader::Source;
use fencepost_semantics::interpreter::journal::Entry;

use crate::Trace;

/// A line of code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct LineId {
    pub source: u16,
    /// The position of the line in its source, counted from 0.
    pub index: usize,
}

impl LineId {
    /// Returns the line of an instruction, or `None` for a generated instruction.
    pub(super) fn of(program: &Program, at: (CodeId, Pc), sources: &[Source]) -> Option<LineId> {
        let code = &program.codes[at.0];
        let span = code
            .spans
            .get(usize::from(at.1))
            .filter(|it| !it.is_empty())?;
        let text = sources.get(usize::from(code.source))?.code();
        Some(LineId {
            source: code.source,
            index: text.get(..span.start)?.matches('\n').count(),
        })
    }
}

/// One execution of an instruction.
pub(super) struct Executed {
    pub at: (CodeId, Pc),
    pub line: LineId,
    /// The instruction that the step executes next.
    pub next: Option<(CodeId, Pc)>,
    /// Whether the step begins here.
    pub is_first: bool,
    /// The server that evaluates the instruction, if it is a branch in a service's code.
    pub server: Option<(ServiceId, ServerId)>,
    /// The part of the journal that has the instruction's reads. That is the whole journal, except for a branch in a service's
    /// code, which leaves an entry of its own.
    pub reads: Range<usize>,
}

impl Executed {
    pub(super) fn instruction<'a>(&self, program: &'a Program) -> &'a Instruction {
        &program.codes[self.at.0].lines[usize::from(self.at.1)]
    }
}

pub(super) struct Execution<'a> {
    pub trace: &'a Trace,
    pub sources: &'a [Source],
    pub position: usize,
    /// The first line of the rule or declared fault that the step runs.
    pub header: Option<LineId>,
    /// The executed instructions that have a line in the source, in order.
    pub instructions: Vec<Executed>,
    pub journal: Vec<Entry>,
}

impl<'a> Execution<'a> {
    pub(super) fn of(trace: &'a Trace, position: usize, sources: &'a [Source]) -> Execution<'a> {
        let (program, lines) = (trace.program(), &trace.steps[position].lines);
        let journal = trace.journal(position);
        // For each branch of a service: its code, its server, and the range of the reads that directly precede it in the journal.
        let branches = journal
            .iter()
            .enumerate()
            .filter_map(|(end, it)| match *it {
                Entry::Branch(service, server, code) => {
                    let other = journal[..end]
                        .iter()
                        .rposition(|it| !matches!(it, Entry::Load(_)));
                    Some((code, (service, server), other.map_or(0, |it| it + 1)..end))
                }
                _ => None,
            });
        let (mut branches, mut instructions) = (branches.peekable(), Vec::new());
        for (index, &at) in lines.iter().enumerate() {
            let instruction = trace.instruction(at);
            let is_branch = matches!(instruction, Some(Instruction::Branch(..)));
            let branch = branches.next_if(|it| is_branch && it.0 == at.0);
            instructions.extend(LineId::of(program, at, sources).map(|line| Executed {
                at,
                line,
                next: lines.get(index + 1).copied(),
                is_first: index == 0,
                server: branch.as_ref().map(|it| it.1),
                reads: branch.map_or(0..journal.len(), |it| it.2),
            }));
        }
        let header = trace.header(position, sources).map(|it| LineId {
            source: it.source,
            index: it.line_in_code - 1,
        });
        Execution {
            trace,
            sources,
            position,
            header,
            instructions,
            journal,
        }
    }
}
