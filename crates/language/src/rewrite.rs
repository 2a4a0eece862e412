//! In-place rewriting of a resolved program: visitors over its types and expressions, and line insertion.

use super::program::{
    Basis, CallTarget, Code, DataPlace, Expr, Instruction, PathStep, Pc, Place, Program, Snapshot,
    Type,
};

/// A part of a program that a visitor may change.
pub(super) enum Part<'a> {
    /// A scalar type. Composite types are visited member by member.
    Type(&'a mut Type),
    /// An expression, visited after its operands.
    Expr(&'a mut Expr),
}

type Visit<'v> = dyn FnMut(Part<'_>) + 'v;

impl Program {
    /// Visits every scalar type and every expression.
    pub(super) fn rewrite(&mut self, visit: &mut Visit<'_>) {
        let mut variables = Vec::new();
        for service in &mut self.services {
            variables.extend(service.state.iter_mut().chain(&mut service.shared));
            for answer in service.operations.iter_mut().flat_map(|it| &mut it.answers) {
                in_type(answer, visit);
            }
            in_all(service.acts.iter_mut().map(|it| &mut it.condition), visit);
            in_all(
                service.faults.iter_mut().flat_map(|it| &mut it.condition),
                visit,
            );
        }
        for code in &mut self.codes {
            variables.extend(&mut code.locals);
            code.lines.iter_mut().for_each(|line| in_line(line, visit));
        }
        for property in &mut self.properties.named {
            let conditions = property.trigger.iter_mut().chain([&mut property.condition]);
            in_all(conditions.flat_map(|it| &mut it.exprs), visit);
        }
        variables.extend(self.kinds.iter_mut().flat_map(|it| &mut it.state));
        variables.extend(self.nodes.iter_mut().flat_map(|it| &mut it.state));
        let notices = self.notices.iter_mut().flat_map(|it| &mut it.value);
        for ty in variables.into_iter().map(|it| &mut it.ty).chain(notices) {
            in_type(ty, visit);
        }
    }
}

impl Code {
    /// Inserts the lines that `before` returns for each line. Jumps to a line go to what is inserted before it.
    pub(super) fn insert_before(
        &mut self,
        mut before: impl FnMut(usize, &Instruction) -> Vec<Instruction>,
    ) {
        let lines = std::mem::take(&mut self.lines);
        let spans = std::mem::take(&mut self.spans);
        let mut moved = Vec::new();
        for (at, line) in lines.into_iter().enumerate() {
            moved.push(self.lines.len());
            self.lines.extend(before(at, &line));
            self.spans.resize(self.lines.len(), 0..0);
            self.lines.push(line);
            self.spans.extend(spans.get(at).cloned());
        }
        moved.push(self.lines.len());
        let follow = |pc: &mut Pc| {
            *pc = Pc::try_from(moved[usize::from(*pc)]).expect("the length of code is limited");
        };
        for line in &mut self.lines {
            match line {
                Instruction::Jump(to) | Instruction::Branch(_, to) => follow(to),
                Instruction::Either(ways) => ways.iter_mut().for_each(follow),
                _ => {}
            }
        }
        self.rests.iter_mut().for_each(|rest| follow(&mut rest.pc));
    }
}

fn in_type(ty: &mut Type, visit: &mut Visit<'_>) {
    match ty {
        Type::Queue(member, _) | Type::Set(member, _) | Type::Table(_, member) => {
            in_type(member, visit);
        }
        Type::Record(fields) => fields.iter_mut().for_each(|(_, ty)| in_type(ty, visit)),
        scalar => visit(Part::Type(scalar)),
    }
}

fn in_place(place: &mut Place, visit: &mut Visit<'_>) {
    in_type(&mut place.ty, visit);
    for step in &mut place.path {
        if let PathStep::Index(index, _) = step {
            in_expr(index, visit);
        }
    }
}

fn in_data(data: &mut DataPlace, visit: &mut Visit<'_>) {
    in_all(data.index.as_deref_mut(), visit);
}

fn in_all<'a>(all: impl IntoIterator<Item = &'a mut Expr>, visit: &mut Visit<'_>) {
    all.into_iter().for_each(|expr| in_expr(expr, visit));
}

fn in_expr(expr: &mut Expr, visit: &mut Visit<'_>) {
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
        | Expr::LengthOf(place) => in_place(place, visit),
        Expr::Not(inner) | Expr::IsUp(inner) => in_expr(inner, visit),
        Expr::And(a, b)
        | Expr::Or(a, b)
        | Expr::Is(a, b)
        | Expr::Less(a, b)
        | Expr::Plus(a, b)
        | Expr::Minus(a, b) => in_all([&mut **a, b], visit),
        Expr::Choose(a, b, c) => in_all([&mut **a, b, c], visit),
        Expr::VersionOf(data) | Expr::SnapshotOf(data) => in_data(data, visit),
        Expr::In(member, place) => {
            in_expr(member, visit);
            in_place(place, visit);
        }
        Expr::First(place, filter) | Expr::Pick(place, filter) => {
            in_place(place, visit);
            in_all(filter.as_mut().map(|it| &mut *it.1), visit);
        }
        Expr::AnyOf(_, filter) => in_all(filter.as_mut().map(|it| &mut *it.1), visit),
        Expr::Record(fields) => in_all(fields, visit),
    }
    visit(Part::Expr(expr));
}

fn in_line(line: &mut Instruction, visit: &mut Visit<'_>) {
    match line {
        Instruction::Branch(expr, _)
        | Instruction::WaitUntil(expr)
        | Instruction::Serve(Snapshot::Copy(expr)) => {
            in_expr(expr, visit);
        }
        Instruction::Set(place, expr)
        | Instruction::StartTimer(place, expr)
        | Instruction::Push(place, expr)
        | Instruction::Remove(place, expr) => {
            in_place(place, visit);
            in_expr(expr, visit);
        }
        Instruction::Grant {
            place,
            to,
            length,
            promised,
            ..
        } => {
            in_place(place, visit);
            in_all([to].into_iter().chain(length).chain(promised), visit);
        }
        Instruction::Clear(place) | Instruction::Revoke(place) | Instruction::Raise(place) => {
            in_place(place, visit);
        }
        Instruction::Read(data) | Instruction::Write(data, Basis::LastRead | Basis::Blind) => {
            in_data(data, visit);
        }
        Instruction::Write(data, Basis::Copy(expr)) => {
            in_data(data, visit);
            in_expr(expr, visit);
        }
        Instruction::Return(values) => in_all(values, visit),
        Instruction::Call(call) | Instruction::Send(call) => {
            in_all(call.args.iter_mut().chain(&mut call.within), visit);
            if let CallTarget::One(expr) | CallTarget::Those(_, expr) = &mut call.to {
                in_expr(expr, visit);
            }
            call.into.iter_mut().for_each(|it| in_place(it, visit));
        }
        Instruction::Notify {
            client: first,
            value: second,
            ..
        }
        | Instruction::Wait {
            least: first,
            most: second,
        } => in_all([first].into_iter().chain(second), visit),
        Instruction::Await {
            into: place,
            within: expr,
            ..
        }
        | Instruction::Hold {
            while_: place,
            with: expr,
            ..
        } => {
            place.iter_mut().for_each(|it| in_place(it, visit));
            in_all(expr, visit);
        }
        Instruction::Effect(_, job) => in_all(job, visit),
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
