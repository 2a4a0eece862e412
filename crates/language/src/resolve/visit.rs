//! Read-only pre-order visitors over instructions and expressions.

use crate::program::{
    Basis, Call, CallTarget, DataPlace, Expr, Instruction, PathStep, Place, Snapshot,
};

/// Visits an expression and all subexpressions, including indexes.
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
        CallTarget::One(server) => each_part(server, visit),
        CallTarget::Those(_, condition) => each_part(condition, visit),
        CallTarget::AnyOne | CallTarget::All | CallTarget::Others => {}
    }
    if let Some(within) = &call.within {
        each_part(within, visit);
    }
    call.into.iter().for_each(|place| in_place(place, visit));
}

/// Visits all expressions of an instruction, including the indexes of its targets.
pub fn each_expr(line: &Instruction, visit: &mut dyn FnMut(&Expr)) {
    let maybe = |expr: &Option<Expr>, visit: &mut dyn FnMut(&Expr)| {
        if let Some(expr) = expr {
            each_part(expr, visit);
        }
    };
    match line {
        Instruction::Branch(expr, _) | Instruction::WaitUntil(expr) => each_part(expr, visit),
        Instruction::Set(place, expr)
        | Instruction::StartTimer(place, expr)
        | Instruction::Push(place, expr)
        | Instruction::Remove(place, expr) => {
            in_place(place, visit);
            each_part(expr, visit);
        }
        Instruction::Grant {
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
        Instruction::Clear(place) | Instruction::Revoke(place) | Instruction::Raise(place) => {
            in_place(place, visit);
        }
        Instruction::Read(data) => in_data(data, visit),
        Instruction::Write(data, basis) => {
            in_data(data, visit);
            if let Basis::Copy(expr) = basis {
                each_part(expr, visit);
            }
        }
        Instruction::Return(values) => values.iter().for_each(|value| each_part(value, visit)),
        Instruction::Call(call) | Instruction::Send(call) => in_call(call, visit),
        Instruction::Notify { client, value, .. } => {
            each_part(client, visit);
            maybe(value, visit);
        }
        Instruction::Await { into, within, .. } => {
            if let Some(place) = into {
                in_place(place, visit);
            }
            maybe(within, visit);
        }
        Instruction::Wait { least, most } => {
            each_part(least, visit);
            maybe(most, visit);
        }
        Instruction::Hold { while_, with, .. } => {
            if let Some(place) = while_ {
                in_place(place, visit);
            }
            maybe(with, visit);
        }
        Instruction::Serve(Snapshot::Copy(expr)) => each_part(expr, visit),
        Instruction::Effect(_, job) => maybe(job, visit),
        Instruction::Step
        | Instruction::Jump(_)
        | Instruction::Either(_)
        | Instruction::Refuse
        | Instruction::NoAnswer
        | Instruction::WaitAny
        | Instruction::NextTick
        | Instruction::Want(_)
        | Instruction::Drop(_)
        | Instruction::Serve(Snapshot::LastRead(_))
        | Instruction::StartThread(_)
        | Instruction::StopThread(_)
        | Instruction::Stop
        | Instruction::End => {}
    }
}

/// Visits the places that an instruction uses outside expressions.
pub(crate) fn each_place(line: &Instruction, visit: &mut dyn FnMut(&Place)) {
    match line {
        Instruction::Set(place, _)
        | Instruction::StartTimer(place, _)
        | Instruction::Push(place, _)
        | Instruction::Remove(place, _)
        | Instruction::Grant { place, .. }
        | Instruction::Clear(place)
        | Instruction::Revoke(place)
        | Instruction::Raise(place) => visit(place),
        Instruction::Call(call) | Instruction::Send(call) => call.into.iter().for_each(visit),
        Instruction::Await {
            into: Some(place), ..
        }
        | Instruction::Hold {
            while_: Some(place),
            ..
        } => visit(place),
        _ => {}
    }
}

/// Whether an expression makes a nondeterministic choice or creates an id.
pub(super) fn chooses(expr: &Expr) -> bool {
    let mut found = false;
    each_part(expr, &mut |part| {
        found |= matches!(part, Expr::AnyOf(..) | Expr::Pick(..) | Expr::FreshId);
    });
    found
}
