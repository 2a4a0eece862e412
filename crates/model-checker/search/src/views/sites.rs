//! The lines and conditions of a program's reachable code, each with its place in the source and its actor.
//!
//! Each such line or condition is a *site*. The proof for any number of clients inspects the sites to decide whether it supports a
//! program, and to point to the construct that it does not support. The *actor* is the client whose step executes the site.

use fencepost_language::program::control_flow::successors;
use fencepost_language::program::operands::Operand;
use fencepost_language::program::{
    Base, CallTarget, CodeId, Domain, Expr, Instruction, Place, Program, Variable,
};
use fencepost_language::syntax::ast::Span;

use super::Unsupported;

/// An instruction, or the condition of a rule or declared fault.
pub(super) struct Site<'a> {
    /// The instruction, or `None` if the site is a condition.
    pub(super) line: Option<&'a Instruction>,
    pub(super) operands: Vec<Operand<'a>>,
    /// The locals in which a rule or declared fault binds a client.
    pub(super) bound_clients: Vec<u16>,
    /// The number of the source text, and the site's span in that text.
    location: Option<(u16, Span)>,
}

impl<'a> Site<'a> {
    fn new(program: &Program, code: CodeId, span: Option<&Span>) -> Site<'a> {
        let mut headers = program.services.iter().flat_map(|service| {
            let rules = service.acts.iter().map(|it| (it.code, &it.binders));
            rules.chain(service.faults.iter().map(|it| (it.code, &it.binders)))
        });
        let binders = headers.find(|it| it.0 == code).map_or(&[][..], |it| it.1);
        let clients = (0..).zip(binders).filter(|it| *it.1 == Domain::Client);
        let source = program.codes[code].source;
        Site {
            line: None,
            operands: Vec::new(),
            bound_clients: clients.map(|it| it.0).collect(),
            location: span
                .filter(|it| !it.is_empty())
                .map(|it| (source, it.clone())),
        }
    }

    pub(super) fn of_line(program: &'a Program, code: CodeId, pc: usize) -> Site<'a> {
        let known = &program.codes[code];
        Site {
            line: Some(&known.lines[pc]),
            operands: known.lines[pc].operands().collect(),
            ..Site::new(program, code, known.spans.get(pc))
        }
    }

    pub(super) fn expressions(&self) -> impl Iterator<Item = &'a Expr> {
        self.operands.iter().filter_map(|it| it.as_expr())
    }

    pub(super) fn places(&self) -> impl Iterator<Item = &'a Place> {
        self.operands.iter().filter_map(|it| match *it {
            Operand::Place(place, _) => Some(place),
            _ => None,
        })
    }

    /// Whether it decides if a step is enabled, and so if time can pass.
    pub(super) fn is_guard(&self) -> bool {
        matches!(self.line, None | Some(Instruction::WaitUntil(_)))
    }

    /// Whether an expression is always the client whose step this is.
    pub(super) fn is_actor(&self, expr: &Expr) -> bool {
        matches!(expr, Expr::Caller | Expr::MeClient)
            || self
                .bound_clients
                .first()
                .is_some_and(|it| is_local(expr, *it))
    }

    pub(super) fn unsupported(&self, construct: impl Into<String>) -> Unsupported {
        Unsupported {
            construct: construct.into(),
            location: self.location.clone(),
        }
    }
}

pub(super) fn is_local(expr: &Expr, local: u16) -> bool {
    matches!(expr, Expr::Load(place) if place.base == Base::Local(local) && place.path.is_empty())
}

/// Lists all sites, routine by routine, with each condition before its body.
pub(super) fn all(program: &Program) -> Vec<Site<'_>> {
    let mut conditions = Vec::new();
    for service in &program.services {
        let (rules, faults) = (service.acts.iter(), service.faults.iter());
        conditions.extend(rules.map(|it| (it.code, Some(&it.condition), &it.span)));
        conditions.extend(faults.map(|it| (it.code, it.condition.as_ref(), &it.span)));
    }
    let mut sites = Vec::new();
    for code in program.reachable_codes() {
        for (_, condition, span) in conditions.iter().filter(|it| it.0 == code) {
            let operands = condition.iter().flat_map(|it| Operand::Expr(it).subtree());
            sites.push(Site {
                operands: operands.collect(),
                ..Site::new(program, code, Some(span))
            });
        }
        let lines = 0..program.codes[code].lines.len();
        sites.extend(lines.map(|pc| Site::of_line(program, code, pc)));
    }
    sites
}

pub(super) fn variables(program: &Program) -> impl Iterator<Item = &Variable> {
    let services = program.services.iter();
    let codes = program.reachable_codes().into_iter();
    services
        .flat_map(|it| it.state.iter().chain(&it.shared))
        .chain(program.kinds.iter().flat_map(|it| &it.state))
        .chain(program.nodes.iter().flat_map(|it| &it.state))
        .chain(codes.flat_map(|it| &program.codes[it].locals))
}

/// Finds a line from which one transition, with the operations that it calls, may accumulate a weight above 1. The caller gives a
/// weight to the instructions that a step may execute only once.
pub(super) fn repeated_in_a_step(
    program: &Program,
    weight: fn(&Instruction) -> usize,
) -> Option<Site<'_>> {
    // For each line, the greatest weight from there to the end of the step.
    let codes = program.codes.iter();
    let mut totals: Vec<Vec<usize>> = codes.map(|it| vec![0; it.lines.len()]).collect();
    loop {
        let mut has_grown = false;
        for code in program.reachable_codes() {
            let is_thread = program.threads.iter().any(|it| it.code == code);
            let lines = &program.codes[code].lines;
            for (pc, line) in lines.iter().enumerate().rev() {
                let called = line.request().map_or(0, |call| {
                    let servers = match call.to {
                        CallTarget::One(_) | CallTarget::AnyOne => 1,
                        _ => program.services[call.service].servers,
                    };
                    let callee = &totals[usize::from(program.callee(call).code)];
                    callee.first().map_or(0, |it| it * usize::from(servers))
                });
                let own = &mut totals[usize::from(code)];
                let later = successors(lines, pc).into_iter();
                let later = later.filter(|it| {
                    lines
                        .get(*it)
                        .is_some_and(|next| !(is_thread && next.ends_step()))
                });
                let total = weight(line) + called + later.map(|it| own[it]).max().unwrap_or(0);
                if total > 1 {
                    return Some(Site::of_line(program, code, pc));
                }
                has_grown |= total > own[pc];
                own[pc] = total;
            }
        }
        if !has_grown {
            return None;
        }
    }
}
