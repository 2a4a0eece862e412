//! Says why an operation rejected a request, by finding the comparison that led to its `refuse` statement.
//!
//! The comparison is evaluated on the state before the step. In the example "token 1 < bar 2", `bar` is the variable in which the
//! store keeps the highest fencing token that it has seen.
//!
//! No reason is given if the step changed the service first, or if the condition needs more than arguments and plain
//! variables.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Base, Expr, Instruction, Literal, ServiceId};
use fencepost_semantics::interpreter::{ObservedValue, Response};

use crate::calls::{self, Call, Stage};
use crate::phrase::plain;
use crate::{Frame, Trace, variables};

/// Whether an instruction changes nothing.
pub(super) fn is_control_flow(line: &Instruction) -> bool {
    use Instruction::{Branch, End, Jump, NoAnswer, Refuse, Return, Step};
    matches!(
        line,
        Step | Jump(_) | Branch(..) | Refuse | NoAnswer | Return(_) | End
    )
}

/// Why a service refused in this step, such as "token 1 < bar 2".
pub(crate) fn reason(trace: &Trace, position: usize, service: ServiceId) -> Option<String> {
    described(trace, position, service, false)
}

/// Words the same reason as `reason` for a sentence about the request: "its token is 1, and the store has seen 2".
pub(crate) fn clause(trace: &Trace, position: usize, service: ServiceId) -> Option<String> {
    described(trace, position, service, true)
}

/// Implements both `reason` and `clause`. `is_clause` selects the wording of `clause`.
fn described(
    trace: &Trace,
    position: usize,
    service: ServiceId,
    is_clause: bool,
) -> Option<String> {
    if trace.program().storage == Some(service) {
        return Some("it is out of date".to_owned());
    }
    let (program, before) = (trace.program(), trace.before(position));
    let mut calls = calls::of_step(trace, position);
    calls.retain(|it| it.service == service && matches!(it.stage, Stage::Executed(_)));
    let is_refused = |it: &&Call| it.stage == Stage::Executed(Response::No);
    let call = calls.first().filter(is_refused)?.clone();
    if calls
        .iter()
        .filter(is_refused)
        .any(|it| !it.has_callee_of(&call) || it.arguments != call.arguments)
    {
        return None;
    }
    let callee = call.callee(program);
    let code = &program.codes[callee.code].lines;
    let executed = trace.steps[position]
        .lines
        .iter()
        .filter(|it| it.0 == callee.code && !program.is_assertion(it.0, it.1));
    // The last branch that the operation executed, as its instruction number and its condition. If `Refuse` directly follows the
    // branch, the condition was true.
    let mut guard = None;
    for pc in executed.map(|it| usize::from(it.1)) {
        match &code[pc] {
            Instruction::Refuse => {
                let (branch, condition) = guard?;
                return Guard {
                    trace,
                    before,
                    call,
                    is_clause,
                }
                .why(condition, pc == branch + 1);
            }
            Instruction::Branch(condition, _) => guard = Some((pc, condition)),
            line if is_control_flow(line) => guard = None,
            _ => break,
        }
    }
    None
}

/// Evaluates the condition that guards a `refuse`, for one rejected call.
struct Guard<'a> {
    trace: &'a Trace,
    before: &'a Frame,
    call: Call,
    is_clause: bool,
}

impl Guard<'_> {
    /// Describes a comparison in `condition` that helps to explain why the condition had the value `was`.
    fn why(&self, condition: &Expr, was: bool) -> Option<String> {
        let (one, other) = match condition {
            Expr::Not(inner) => return self.why(inner, !was),
            Expr::And(one, other) | Expr::Or(one, other) => {
                return self.why(other, was).or_else(|| self.why(one, was));
            }
            Expr::Less(one, other) | Expr::Is(one, other) => (&**one, &**other),
            _ => return None,
        };
        if let (Expr::VersionOf(_), copy) | (copy, Expr::VersionOf(_)) = (one, other) {
            let is_outdated = self.operand(copy)?.value == ObservedValue::Snapshot(false);
            let text = if self.is_clause {
                "its version is outdated"
            } else {
                "outdated version"
            };
            return (is_outdated && !was).then(|| text.to_string());
        }
        // If the operation assigns one operand to the other, the variable records what the service "has seen".
        let is_recorded = self.assigns(one, other) || self.assigns(other, one);
        let (mut one, mut other) = (self.operand(one)?, self.operand(other)?);
        if let Expr::Is(..) = condition {
            let named = [&one, &other].into_iter().filter(|it| !it.name.is_empty());
            let facts: Vec<_> = named
                .map(|it| format!("{} is {}", it.name, it.text))
                .collect();
            return (!facts.is_empty() && (one.value == other.value) == was)
                .then(|| facts.join(", "));
        }
        if (one.number()? < other.number()?) != was {
            return None;
        }
        if other.is_argument {
            std::mem::swap(&mut one, &mut other);
        }
        if self.is_clause && one.is_argument && !other.name.is_empty() {
            let service = &self.trace.program().services[self.call.service];
            let subject = if is_recorded && !other.is_argument {
                format!("the {} has seen", plain(&service.name))
            } else {
                format!("`{}` is", other.name)
            };
            return Some(format!(
                "its {} is {}, and {subject} {}",
                one.name, one.text, other.text
            ));
        }
        let sign = match one.number()?.cmp(&other.number()?) {
            std::cmp::Ordering::Less => "<",
            std::cmp::Ordering::Equal => "=",
            std::cmp::Ordering::Greater => ">",
        };
        let [one, other] = [one, other].map(|it| format!("{} {}", it.name, it.text));
        Some(format!("{} {sign} {}", one.trim(), other.trim()))
    }

    /// Whether the operation has the line `variable = value`.
    fn assigns(&self, variable: &Expr, value: &Expr) -> bool {
        let program = self.trace.program();
        let mut lines = program.codes[self.call.callee(program).code].lines.iter();
        lines.any(|it| matches!((it, variable), (Instruction::Set(to, from), Expr::Load(place)) if to == place && from == value))
    }

    fn operand(&self, expr: &Expr) -> Option<Operand> {
        let (program, call) = (self.trace.program(), &self.call);
        let constant = |value| {
            Some(Operand {
                name: String::new(),
                text: variables::shown(program, value),
                value,
                is_argument: false,
            })
        };
        let base = match expr {
            Expr::Load(place) if place.path.is_empty() => place.base,
            Expr::Caller => return constant(ObservedValue::Client(program.client_of(call.thread))),
            Expr::Value(Literal::None) => return constant(ObservedValue::None),
            Expr::Value(Literal::Number(number)) => {
                return constant(ObservedValue::Number(*number));
            }
            _ => return None,
        };
        let of = |owner| {
            (
                program.variables_of(owner),
                self.before.node.state.of(owner),
            )
        };
        let locals = &program.codes[call.callee(program).code].locals;
        let ((variables, values), index) = match base {
            Base::Local(index) => ((&locals[..], &call.arguments[..]), index),
            Base::Server(index) => (of(VariableOwner::Server(call.service, call.server)), index),
            Base::Shared(index) => (of(VariableOwner::Service(call.service)), index),
            Base::Client(_) | Base::Node(_) => return None,
        };
        let (variable, value) = (
            &variables[usize::from(index)],
            values.get(usize::from(index))?,
        );
        let text = match value.shown() {
            ObservedValue::Whole => return None,
            // The other operand may be an untyped index into the durations.
            _ if variable.ty.is_duration() => return None,
            client @ ObservedValue::Client(_) => variables::shown(program, client),
            _ => variables::describe(self.trace, self.before, &variable.ty, value, call.server),
        };
        Some(Operand {
            name: plain(&variable.name),
            text,
            value: value.shown(),
            is_argument: matches!(base, Base::Local(_)),
        })
    }
}

struct Operand {
    /// Empty for a constant.
    name: String,
    text: String,
    value: ObservedValue,
    is_argument: bool,
}

impl Operand {
    fn number(&self) -> Option<i32> {
        match self.value {
            ObservedValue::Counter(number) => Some(number.into()),
            ObservedValue::Number(number) => Some(number),
            _ => None,
        }
    }
}
