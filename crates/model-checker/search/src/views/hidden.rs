//! Extends a program with two clients by stand-ins for the hidden clients that a view names.
//!
//! A stand-in has a name and table entries, but no code, and no fault or rule applies to it. So it never takes a step,
//! and never blocks one or the tick.

use fencepost_language::program::{
    Base, Client, ClientId, ClientKind, Domain, Expr, IdRange, Literal, Node, Place, Program, Type,
};

use super::queue;
use super::scope::{Scope, client_indexes};

pub(super) fn with_stand_ins(pair: &Program, scope: &Scope, count: usize) -> Program {
    let mut program = pair.clone();
    let id = |index: usize| u8::try_from(index).expect("the number of stand-ins is limited");
    let end = program.threads.next_key();
    for number in 1..=count {
        let name = format!("hidden client {number}");
        program.clients.push(Client {
            name: name.clone(),
            kind: id(program.kinds.len()),
            node: id(program.nodes.len()),
            threads: IdRange::new(end, end),
        });
        program.nodes.push(Node {
            name,
            state: Vec::new(),
        });
    }
    program.kinds.push(ClientKind {
        name: "hidden client".to_owned(),
        state: Vec::new(),
        handlers: Vec::new(),
        any_pace: true,
        is_lockstep: false,
        threads: Vec::new(),
        on_restart: None,
    });
    // The clock that is furthest behind may be a hidden one.
    program.adversary.clocks.relative = false;
    for rule in program.services.iter_mut().flat_map(|it| &mut it.acts) {
        if let Some((local, _)) = (0..).zip(&rule.binders).find(|it| *it.1 == Domain::Client) {
            rule.condition = Expr::And(is_visible(local).into(), rule.condition.clone().into());
        }
    }
    if scope.queue.is_some() {
        program.rewrite_expressions(open_search);
    }
    program
}

/// Lets a hidden member pass or fail a test that reads tables.
fn open_search(expr: &mut Expr) {
    let reads_table = |it: &Expr| it.places().any(|it| client_indexes(it).next().is_some());
    if queue::search(expr).is_some_and(|it| reads_table(it.1))
        && let Expr::First(_, Some((member, test))) = expr
    {
        let either = Expr::AnyOf(Domain::YesNo, None);
        **test = Expr::Choose(is_visible(*member).into(), test.clone(), either.into());
    }
}

/// Whether the client in a local is one of the two.
fn is_visible(local: u16) -> Expr {
    let is = |client| {
        let place = Place {
            base: Base::Local(local),
            path: Vec::new(),
            ty: Type::Client,
        };
        let client = Expr::Value(Literal::Client(client));
        Expr::Is(Expr::Load(place).into(), client.into())
    };
    Expr::Or(is(ClientId(0)).into(), is(ClientId(1)).into())
}
