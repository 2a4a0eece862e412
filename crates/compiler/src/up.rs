//! Who is up, as conditions.

use fencepost_language::program::Machine;

use super::code::{Addr, Index, Term};
use super::layout::Layout;
use super::shape::YES_NO;
use super::value::{Shape, Val};

/// Whether a server is up. Nothing is looked at where none is ever down.
pub(super) fn is_up(layout: &Layout, service: u8, server: Term) -> Term {
    match layout.down(Machine::Server(service, 0)) {
        Some(first) => Term::Not(Box::new(of_server(layout, service, first, server))),
        None => Term::Const(Val::yes_no(true)),
    }
}

/// Whether a server is up as its service knows it: it runs, and is one of a majority that reach one another.
pub(super) fn seems_up(layout: &Layout, service: u8, server: Term) -> Term {
    let servers = (0u8..).zip(&layout.servers[usize::from(service)]);
    let partition = layout.partition.as_ref();
    let first = partition.and_then(|it| it.cut_off.get(&Machine::Server(service, 0)));
    let is_there = match &server {
        Term::Const(value) => Term::Const(Val::yes_no(*value != Val::None)),
        server => Term::Not(Box::new(Term::Is(
            Box::new(server.clone()),
            Box::new(Term::Const(Val::None)),
        ))),
    };
    let runs = is_up(layout, service, server.clone());
    let runs = Term::And(Box::new(is_there), Box::new(runs));
    let Some(first) = first else {
        return runs;
    };
    let side = |server: Term| Box::new(of_server(layout, service, *first, server));
    let number = |number: usize| Term::Const(Val::Int(i32::try_from(number).unwrap_or(0)));
    let reaching = servers.map(|(other, _)| {
        let other = side(number(other.into()));
        let is_same = Box::new(Term::Is(side(server.clone()), other));
        Term::Choose(is_same, Box::new(number(2)), Box::new(number(0)))
    });
    let twice = reaching.reduce(|one, other| Term::Plus(Box::new(one), Box::new(other)));
    let all = number(layout.servers[usize::from(service)].len());
    let are_most = Term::Less(Box::new(all), Box::new(twice.unwrap_or(number(0))));
    Term::And(Box::new(runs), Box::new(are_most))
}

/// What stands in the slot of a server, of those that stand side by side.
fn of_server(layout: &Layout, service: u8, first: u16, server: Term) -> Term {
    let mut addr = Addr {
        name: "a server that is up".into(),
        at: first,
        steps: Vec::new(),
        shape: Shape::Scalar(YES_NO).into(),
        lock: 0,
    };
    match server {
        Term::Const(Val::Int(server)) => addr.at += u16::try_from(server).unwrap_or(0),
        term => {
            let servers = layout.servers[usize::from(service)].len();
            addr.steps.push(Index {
                term,
                low: 0,
                count: u16::try_from(servers).unwrap_or(u16::MAX),
                stride: 1,
                locks: 0,
            });
        }
    }
    Term::Load(addr)
}

/// The condition of an act or a fault, which does not happen at a server that is down, nor in a service of
/// which no server is up.
pub(super) fn while_up(
    layout: &Layout,
    at: (u8, u8),
    of_each_server: bool,
    condition: Option<Term>,
) -> Option<Term> {
    let (service, server) = at;
    layout.down(Machine::Server(service, 0))?;
    let is_up = |server: u8| is_up(layout, service, Term::Const(Val::Int(server.into())));
    let up = if of_each_server {
        is_up(server)
    } else {
        let servers = (0u8..).zip(&layout.servers[usize::from(service)]);
        let all = servers.map(|(server, _)| is_up(server));
        all.reduce(|one, other| Term::Or(Box::new(one), Box::new(other)))?
    };
    Some(match condition {
        Some(is_so) => Term::And(Box::new(up), Box::new(is_so)),
        None => up,
    })
}
