//! Helpers for changing a program in place: visitors over all its types and expressions, and the insertion of instructions.
//!
//! A `Code` is one routine, such as a thread. Each of its *lines* is one instruction, and a `Pc` is the position of a line.
//! An *operand* is a part of an instruction, such as an expression or a *place*, which is a variable or a part of a variable.

use crate::program::operands::OperandMut;
use crate::program::{Code, Expr, Instruction, Pc, Program, Type};
use crate::syntax::ast::Span;
use crate::syntax::limits;

/// A part of a program that a visitor may change.
pub(crate) enum Part<'a> {
    /// A scalar type. Composite types are visited member by member.
    Type(&'a mut Type),
    /// An expression, visited after its operands.
    Expr(&'a mut Expr),
}

type Visit<'v> = dyn FnMut(Part<'_>) + 'v;

impl Program {
    /// Visits every expression, after its operands.
    pub fn rewrite_expressions(&mut self, mut visit: impl FnMut(&mut Expr)) {
        self.rewrite(&mut |part| {
            if let Part::Expr(expr) = part {
                visit(expr);
            }
        });
    }

    /// Visits every scalar type and every expression.
    pub(crate) fn rewrite(&mut self, visit: &mut Visit<'_>) {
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
            for operand in code.lines.iter_mut().flat_map(OperandMut::of) {
                in_operand(operand, visit);
            }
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
    ///
    /// # Errors
    /// Returns the span of the line at which the code would become too long. The code is then unchanged.
    pub(crate) fn insert_before(
        &mut self,
        mut before: impl FnMut(usize, &Instruction) -> Vec<Instruction>,
    ) -> Result<(), Span> {
        // Collect the new lines before changing anything, so that an error leaves the code unchanged.
        let (mut inserted, mut length) = (Vec::new(), self.lines.len());
        for (at, line) in self.lines.iter().enumerate() {
            let new = before(at, line);
            length += new.len();
            if length > limits::GENERATED_INSTRUCTIONS.max {
                return Err(self.spans.get(at).cloned().unwrap_or_default());
            }
            inserted.push(new);
        }
        let lines = std::mem::take(&mut self.lines);
        let spans = std::mem::take(&mut self.spans);
        // `moved` maps the old position of each line to the new target of the jumps to that line.
        let mut moved = Vec::new();
        for (at, (line, new)) in lines.into_iter().zip(inserted).enumerate() {
            moved.push(self.lines.len());
            self.lines.extend(new);
            // An inserted line does not come from the source text, so its span is empty.
            self.spans.resize(self.lines.len(), 0..0);
            self.lines.push(line);
            self.spans.extend(spans.get(at).cloned());
        }
        moved.push(self.lines.len());
        let follow = |pc: &mut Pc| {
            *pc = Pc::try_from(moved[usize::from(*pc)]).expect("the length of code is limited");
        };
        let targets = self.lines.iter_mut().flat_map(Instruction::targets_mut);
        targets.for_each(follow);
        // `rests` lists the positions at which a thread can be suspended. They move in the same way as the targets of jumps.
        self.rests
            .iter_mut()
            .for_each(|point| follow(&mut point.pc));
        Ok(())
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

fn in_all<'a>(all: impl IntoIterator<Item = &'a mut Expr>, visit: &mut Visit<'_>) {
    for expr in all {
        in_operand(OperandMut::Expr(expr), visit);
    }
}

/// Visits the types and expressions in an operand. An expression is visited after its own operands.
fn in_operand(mut operand: OperandMut<'_>, visit: &mut Visit<'_>) {
    if let OperandMut::Place(place, _) = &mut operand {
        in_type(&mut place.ty, visit);
    }
    let mut in_children = |it: OperandMut<'_>| {
        for child in it.children() {
            in_operand(child, visit);
        }
    };
    if let OperandMut::Expr(expr) = operand {
        in_children(OperandMut::Expr(expr));
        visit(Part::Expr(expr));
    } else {
        in_children(operand);
    }
}
