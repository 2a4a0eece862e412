//! Walks through lines and expressions.

use crate::program::{Basis, Call, DataPlace, Expr, Line, PathStep, Place, Snapshot, Whom};

/// Shows an expression and every part of it, indices of places included.
pub fn each_part(expr: &Expr, visit: &mut dyn FnMut(&Expr)) {
    visit(expr);
    match expr {
        Expr::Value(_)
        | Expr::Caller
        | Expr::MeClient
        | Expr::MeServer
        | Expr::Now
        | Expr::IsStopped(_)
        | Expr::FreshId => {}
        Expr::Load(place)
        | Expr::IsRunning(place)
        | Expr::LeftOf(place)
        | Expr::LengthOf(place) => {
            in_place(place, visit);
        }
        Expr::Not(inner) | Expr::IsUp(inner) => each_part(inner, visit),
        Expr::And(one, other)
        | Expr::Or(one, other)
        | Expr::Is(one, other)
        | Expr::Less(one, other)
        | Expr::Plus(one, other)
        | Expr::Minus(one, other) => {
            each_part(one, visit);
            each_part(other, visit);
        }
        Expr::Choose(one, two, three) => {
            each_part(one, visit);
            each_part(two, visit);
            each_part(three, visit);
        }
        Expr::VersionOf(data) | Expr::SnapshotOf(data) => in_data(data, visit),
        Expr::In(member, place) => {
            each_part(member, visit);
            in_place(place, visit);
        }
        Expr::First(place, condition) | Expr::Pick(place, condition) => {
            in_place(place, visit);
            if let Some((_, condition)) = condition {
                each_part(condition, visit);
            }
        }
        Expr::AnyOf(_, condition) => {
            if let Some((_, condition)) = condition {
                each_part(condition, visit);
            }
        }
        Expr::Record(fields) => fields.iter().for_each(|field| each_part(field, visit)),
    }
}

/// Shows the expressions in the indices of a place, with their parts.
pub(crate) fn in_place(place: &Place, visit: &mut dyn FnMut(&Expr)) {
    for step in &place.path {
        if let PathStep::Index(index, _) = step {
            each_part(index, visit);
        }
    }
}

fn in_data(data: &DataPlace, visit: &mut dyn FnMut(&Expr)) {
    if let Some(index) = &data.index {
        each_part(index, visit);
    }
}

fn in_call(call: &Call, visit: &mut dyn FnMut(&Expr)) {
    call.args.iter().for_each(|arg| each_part(arg, visit));
    match &call.to {
        Whom::One(server) => each_part(server, visit),
        Whom::Those(_, condition) => each_part(condition, visit),
        Whom::AnyOne | Whom::All | Whom::Others => {}
    }
    if let Some(within) = &call.within {
        each_part(within, visit);
    }
    call.into.iter().for_each(|place| in_place(place, visit));
}

/// Shows every expression of a line, with all parts: indices of the places that it sets, too.
pub fn each_expr(line: &Line, visit: &mut dyn FnMut(&Expr)) {
    let maybe = |expr: &Option<Expr>, visit: &mut dyn FnMut(&Expr)| {
        if let Some(expr) = expr {
            each_part(expr, visit);
        }
    };
    match line {
        Line::Branch(expr, _) | Line::WaitUntil(expr) => each_part(expr, visit),
        Line::Set(place, expr)
        | Line::StartTimer(place, expr)
        | Line::Push(place, expr)
        | Line::Remove(place, expr) => {
            in_place(place, visit);
            each_part(expr, visit);
        }
        Line::Grant {
            place,
            to,
            length,
            promised,
            ..
        } => {
            in_place(place, visit);
            each_part(to, visit);
            maybe(length, visit);
            maybe(promised, visit);
        }
        Line::Clear(place) | Line::Revoke(place) | Line::Raise(place) => in_place(place, visit),
        Line::Read(data) => in_data(data, visit),
        Line::Write(data, basis) => {
            in_data(data, visit);
            if let Basis::Copy(expr) = basis {
                each_part(expr, visit);
            }
        }
        Line::Return(values) => values.iter().for_each(|value| each_part(value, visit)),
        Line::Call(call) | Line::Send(call) => in_call(call, visit),
        Line::Notify { client, value, .. } => {
            each_part(client, visit);
            maybe(value, visit);
        }
        Line::Await { into, within, .. } => {
            if let Some(place) = into {
                in_place(place, visit);
            }
            maybe(within, visit);
        }
        Line::Wait { least, most } => {
            each_part(least, visit);
            maybe(most, visit);
        }
        Line::Hold { while_, with, .. } => {
            if let Some(place) = while_ {
                in_place(place, visit);
            }
            maybe(with, visit);
        }
        Line::Serve(Snapshot::Copy(expr)) => each_part(expr, visit),
        Line::Effect(_, job) => maybe(job, visit),
        Line::Step
        | Line::Jump(_)
        | Line::Either(_)
        | Line::Refuse
        | Line::NoAnswer
        | Line::WaitAny
        | Line::NextTick
        | Line::Want(_)
        | Line::Drop(_)
        | Line::Serve(Snapshot::LastRead(_))
        | Line::StartThread(_)
        | Line::StopThread(_)
        | Line::Stop
        | Line::End => {}
    }
}

/// Shows every place that a line itself sets, or names outside an expression.
pub(crate) fn each_place(line: &Line, visit: &mut dyn FnMut(&Place)) {
    match line {
        Line::Set(place, _)
        | Line::StartTimer(place, _)
        | Line::Push(place, _)
        | Line::Remove(place, _)
        | Line::Grant { place, .. }
        | Line::Clear(place)
        | Line::Revoke(place)
        | Line::Raise(place) => visit(place),
        Line::Call(call) | Line::Send(call) => call.into.iter().for_each(visit),
        Line::Await {
            into: Some(place), ..
        }
        | Line::Hold {
            while_: Some(place),
            ..
        } => visit(place),
        _ => {}
    }
}
