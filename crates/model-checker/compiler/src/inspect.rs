//! Syntactic queries over a program, by plain traversal. Unreachable code counts too.
//!
//! A *line* is one instruction. A *handler* is client code that runs when a notification arrives. A *domain* is a finite set of
//! values, such as all clients, that can index a table or be chosen from.

use fencepost_language::analysis::types::contains;
use fencepost_language::program::{
    Base, ClientId, CodeId, Domain, Expr, Instruction, Literal, Program, ThreadId, Type, Variable,
};

/// All lines that a client executes, each with its thread unless it is in a handler.
pub(crate) fn client_lines(
    program: &Program,
    client: ClientId,
) -> impl Iterator<Item = (Option<ThreadId>, &Instruction)> {
    let client = &program.clients[client];
    let threads = client
        .threads
        .clone()
        .map(|it| (Some(it), program.threads[it].code));
    let handlers = program.kinds[usize::from(client.kind)]
        .other_codes()
        .map(|code| (None, code));
    threads
        .chain(handlers)
        .flat_map(|(thread, code)| lines(program, code).map(move |line| (thread, line)))
}

pub(crate) fn lines(program: &Program, code: CodeId) -> impl Iterator<Item = &Instruction> {
    program.codes[code].lines.iter()
}

/// Whether a line of server code has an effect outside its server.
pub(crate) fn affects_others(line: &Instruction) -> bool {
    matches!(
        line,
        Instruction::Send(_) | Instruction::Notify { .. } | Instruction::Write(..)
    ) || line
        .written_places()
        .any(|it| matches!(it.base, Base::Shared(_)))
}

pub(crate) fn code_has_expr(program: &Program, code: CodeId, test: impl Fn(&Expr) -> bool) -> bool {
    lines(program, code)
        .flat_map(Instruction::expressions)
        .any(test)
}

pub(crate) fn has_expr(program: &Program, test: impl Fn(&Expr) -> bool) -> bool {
    let mut found = false;
    program.each_expression(&mut |_, it| found |= test(it));
    found
}

fn variables(program: &Program) -> impl Iterator<Item = &Variable> {
    let services = program
        .services
        .iter()
        .flat_map(|it| it.state.iter().chain(&it.shared));
    let clients = program.kinds.iter().flat_map(|it| &it.state);
    let nodes = program.nodes.iter().flat_map(|it| &it.state);
    services
        .chain(clients)
        .chain(nodes)
        .chain(program.codes.iter().flat_map(|it| &it.locals))
}

pub(crate) fn has_type(program: &Program, test: impl Fn(&Type) -> bool) -> bool {
    variables(program).any(|it| contains(&it.ty, &test))
}

/// The number of initial values and constant expressions of which some part passes a test.
pub(crate) fn count_literals(program: &Program, test: fn(&Literal) -> bool) -> usize {
    fn within(value: &Literal, test: fn(&Literal) -> bool) -> bool {
        match value {
            Literal::Record(fields) => fields.iter().any(|it| within(it, test)),
            Literal::Each(it) => within(it, test),
            _ => test(value),
        }
    }
    let mut count = variables(program)
        .filter(|it| within(&it.initial, test))
        .count();
    program.each_expression(&mut |_, it| {
        count += usize::from(matches!(it, Expr::Value(value) if within(value, test)));
    });
    count
}

/// Whether a table, a parameter or a choice ranges over a domain.
pub(crate) fn has_domain(program: &Program, domain: &Domain) -> bool {
    has_type(
        program,
        |ty| matches!(ty, Type::Table(it, _) if it == domain),
    ) || has_expr(
        program,
        |expr| matches!(expr, Expr::AnyOf(it, _) if it == domain),
    ) || program.services.iter().any(|service| {
        service.acts.iter().any(|it| it.binders.contains(domain))
            || service.faults.iter().any(|it| it.binders.contains(domain))
    })
}
