//! Explains why an operation refused or accepted a call.
//!
//! Finds the deciding branch among the executed instructions and partially re-evaluates its
//! condition on the state before the step. It gives no reason where it cannot determine one.

use fencepost_language::program::{
    Base, CodeId, DataId, Expr, Instruction, Literal, Pc, Place, Program, ServerId, ServiceId, Type,
};
use fencepost_semantics::interpreter::{Observation, ObservedValue, Response};

use super::phrase::plain;
use super::{Frame, Trace, variables};

/// The reason for a refusal, such as "token 1 < bar 2"; empty if unknown.
pub(super) fn of(trace: &Trace, position: usize, service: ServiceId, operation: u8) -> String {
    let program = trace.program();
    let called = trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match seen {
            Observation::Called {
                service: s,
                operation: o,
                server,
                args,
                answer: Response::No,
                ..
            } => ((*s, *o) == (service, operation)).then_some((*server, args.clone())),
            _ => None,
        });
    let Some((server, args)) = called else {
        return String::new();
    };
    let code = program.services[usize::from(service)].operations[usize::from(operation)].code;
    let Some((guard, said)) = guard(trace, position, code) else {
        return String::new();
    };
    let context = GuardContext {
        trace,
        position,
        now: trace.before(position),
        service,
        server,
        args: &args,
        code,
    };
    context.of(guard, said)
}

/// The reason for a refused read or write of `data`.
pub(super) fn of_data(trace: &Trace, position: usize, data: DataId) -> String {
    let service = trace.program().data[usize::from(data)].service;
    let refused = trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match seen {
            Observation::Called {
                service: s,
                operation,
                answer: Response::No,
                ..
            } if *s == service => Some(*operation),
            _ => None,
        });
    refused.map_or(String::new(), |operation| {
        of(trace, position, service, operation)
    })
}

/// The last branch condition before the refusal, and its value.
fn guard(trace: &Trace, position: usize, code: CodeId) -> Option<(&Expr, bool)> {
    let lines = &trace.program().codes[usize::from(code)].lines;
    let executed: Vec<Pc> = trace.steps[position]
        .lines
        .iter()
        .filter(|(of, _)| *of == code)
        .map(|(_, pc)| *pc)
        .collect();
    let refusal = executed
        .iter()
        .position(|pc| lines[usize::from(*pc)] == Instruction::Refuse)?;
    let before = executed[..refusal]
        .iter()
        .rposition(|pc| matches!(lines[usize::from(*pc)], Instruction::Branch(..)))?;
    match &lines[usize::from(executed[before])] {
        Instruction::Branch(condition, _) => {
            let went_on = executed[before + 1] == executed[before] + 1;
            Some((condition, went_on))
        }
        _ => None,
    }
}

struct GuardContext<'a> {
    trace: &'a Trace,
    position: usize,
    now: &'a Frame,
    service: ServiceId,
    server: ServerId,
    args: &'a [ObservedValue],
    code: CodeId,
}

impl GuardContext<'_> {
    /// Describes why `condition` had the value `was`.
    fn of(&self, condition: &Expr, was: bool) -> String {
        match condition {
            Expr::Not(inner) => self.of(inner, !was),
            Expr::And(one, other) if was => {
                // Both hold; prefer the second, usually the comparison.
                let (one, other) = (self.of(one, true), self.of(other, true));
                if other.is_empty() { one } else { other }
            }
            Expr::Or(one, other) if !was => {
                let (one, other) = (self.of(one, false), self.of(other, false));
                if one.is_empty() { other } else { one }
            }
            Expr::And(one, other) | Expr::Or(one, other) => self.decisive(one, other, was),
            Expr::Less(one, other) => self.order(one, other),
            Expr::Is(one, other) => self.equality(one, other, was),
            _ => String::new(),
        }
    }

    /// Describes the operand that decided an `and` or `or`, if that is known.
    fn decisive(&self, one: &Expr, other: &Expr, was: bool) -> String {
        match (self.truth(one), self.truth(other)) {
            (Some(truth), _) if truth == was => self.of(one, was),
            (Some(_), _) => self.of(other, was),
            (None, Some(truth)) if truth == was => self.of(other, was),
            (None, Some(_)) => self.of(one, was),
            (None, None) => String::new(),
        }
    }

    /// Three-valued evaluation on the state before the step.
    fn truth(&self, condition: &Expr) -> Option<bool> {
        match condition {
            Expr::Not(inner) => self.truth(inner).map(|truth| !truth),
            Expr::And(one, other) => match (self.truth(one), self.truth(other)) {
                (Some(false), _) | (_, Some(false)) => Some(false),
                (Some(true), Some(true)) => Some(true),
                _ => None,
            },
            Expr::Or(one, other) => match (self.truth(one), self.truth(other)) {
                (Some(true), _) | (_, Some(true)) => Some(true),
                (Some(false), Some(false)) => Some(false),
                _ => None,
            },
            Expr::Is(one, other) => Some(self.value(one)? == self.value(other)?),
            Expr::Less(one, other) => Some(number(self.value(one)?) < number(self.value(other)?)),
            Expr::Load(_) => match self.value(condition)? {
                ObservedValue::YesNo(flag) => Some(flag),
                _ => None,
            },
            _ => None,
        }
    }

    /// "token 1 < bar 2".
    fn order(&self, one: &Expr, other: &Expr) -> String {
        let (Some(left), Some(right)) = (self.value(one), self.value(other)) else {
            return String::new();
        };
        // Put the call's argument first.
        let argument_first = self.is_argument(one) || !self.is_argument(other);
        let (one, left, other, right) = if argument_first {
            (one, left, other, right)
        } else {
            (other, right, one, left)
        };
        let sign = match number(left).cmp(&number(right)) {
            std::cmp::Ordering::Less => "<",
            std::cmp::Ordering::Equal => "=",
            std::cmp::Ordering::Greater => ">",
        };
        let program = self.program();
        format!(
            "{} {sign} {}",
            named(self.name(one), &variables::shown(program, left)),
            named(self.name(other), &variables::shown(program, right))
        )
    }

    fn equality(&self, one: &Expr, other: &Expr, was: bool) -> String {
        let program = self.program();
        let is_version = |expr: &Expr| matches!(expr, Expr::VersionOf(_) | Expr::SnapshotOf(_));
        if is_version(one) || is_version(other) {
            let argument = if is_version(one) { other } else { one };
            return match self.value(argument) {
                Some(ObservedValue::None) => "it has not read the value".to_string(),
                _ => "the value has changed since it was read".to_string(),
            };
        }
        let grant = |expr: &Expr| {
            matches!(
                expr,
                Expr::Load(Place {
                    ty: Type::Grant(_),
                    ..
                })
            )
        };
        let (field, with) = if grant(one) {
            (one, other)
        } else {
            (other, one)
        };
        if grant(field) && *with == Expr::Caller && !was {
            let name = super::phrase::name(program, self.caller());
            return format!("{name} does not hold the lock");
        }
        if let (Expr::LengthOf(place), Expr::Value(Literal::Number(0))) = (one, other) {
            let not = if was { "" } else { "not " };
            let name = self.name(&Expr::Load(place.clone()));
            return name.map_or(String::new(), |name| {
                format!("{} is {not}empty", plain(name))
            });
        }
        if grant(field)
            && !was
            && let Some(holder) = self.value(field)
            && holder != ObservedValue::None
        {
            return format!("held by {}", variables::shown(program, holder));
        }
        match (self.value(one), self.value(other)) {
            (Some(left), Some(right)) if !was => {
                let (left, right) = (
                    variables::shown(program, left),
                    variables::shown(program, right),
                );
                match (self.name(one), self.name(other)) {
                    (Some(one), _) => format!("{} is {left}, not {right}", plain(one)),
                    (None, Some(other)) => format!("{} is {right}, not {left}", plain(other)),
                    (None, None) => String::new(),
                }
            }
            (Some(left), _) => match self.name(one) {
                Some(name) => format!("{} is {}", plain(name), variables::shown(program, left)),
                None => String::new(),
            },
            _ => String::new(),
        }
    }

    fn is_argument(&self, expr: &Expr) -> bool {
        matches!(expr, Expr::Load(Place { base: Base::Local(local), .. })
            if usize::from(*local) < self.args.len())
    }

    fn program(&self) -> &Program {
        self.trace.program()
    }

    fn caller(&self) -> u8 {
        let step = &self.trace.steps[self.position];
        step.client(self.program()).unwrap_or(0)
    }

    fn name(&self, expr: &Expr) -> Option<&str> {
        let Expr::Load(place) = expr else {
            return None;
        };
        let service = &self.program().services[usize::from(self.service)];
        let variable = match place.base {
            Base::Local(local) => self.program().codes[usize::from(self.code)]
                .locals
                .get(usize::from(local)),
            Base::Server(field) => service.state.get(usize::from(field)),
            Base::Shared(field) => service.shared.get(usize::from(field)),
            Base::Client(_) | Base::Node(_) => None,
        };
        variable.map(|variable| variable.name.as_str())
    }

    fn value(&self, expr: &Expr) -> Option<ObservedValue> {
        match expr {
            Expr::Caller => Some(ObservedValue::Client(self.caller())),
            Expr::Value(value) => Some(variables::constant(value)),
            Expr::Load(place) => match place.base {
                Base::Local(local) => self.args.get(usize::from(local)).copied(),
                Base::Server(_) | Base::Shared(_) => {
                    variables::at(self.now, self.service, self.server, place)
                }
                Base::Client(_) | Base::Node(_) => None,
            },
            _ => None,
        }
    }
}

fn number(value: ObservedValue) -> i64 {
    match value {
        ObservedValue::Counter(number) | ObservedValue::Timer(number) => number.into(),
        ObservedValue::Number(number) => number.into(),
        _ => -1,
    }
}

/// "token 1", or "1" if it has no name.
fn named(name: Option<&str>, value: &str) -> String {
    match name {
        Some(name) => format!("{} {value}", plain(name)),
        None => value.to_string(),
    }
}

/// The guard that an accepted call passed.
pub(super) enum Passed {
    /// The argument `name` was at least the server's variable `bar`.
    Order {
        name: String,
        value: i64,
        bar: String,
        bar_value: i64,
        /// Whether it had to be greater.
        strictly: bool,
    },
    /// The value was unchanged since it was read.
    SameVersion,
    /// The caller was the recorded holder.
    Holder,
    Other,
}

/// `None` if the call met no guard.
pub(super) fn passed(trace: &Trace, position: usize, service: ServiceId) -> Option<Passed> {
    let program = trace.program();
    let called = trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match seen {
            Observation::Called {
                service: s,
                operation,
                server,
                args,
                answer: Response::Yes,
                ..
            } if *s == service => Some((*operation, *server, args.clone())),
            _ => None,
        });
    let (operation, server, args) = called?;
    let code = program.services[usize::from(service)].operations[usize::from(operation)].code;
    let context = GuardContext {
        trace,
        position,
        now: trace.before(position),
        service,
        server,
        args: &args,
        code,
    };
    let lines = &program.codes[usize::from(code)].lines;
    let guards = trace.steps[position]
        .lines
        .iter()
        .filter(|(of, _)| *of == code);
    let mut found = None;
    for (_, pc) in guards {
        let Instruction::Branch(condition, other) = &lines[usize::from(*pc)] else {
            continue;
        };
        let next = usize::from(*pc) + 1;
        let refuses = |at: usize| lines.get(at) == Some(&Instruction::Refuse);
        // A branch is a guard if either side refuses.
        let was = if refuses(next) {
            false
        } else if refuses(usize::from(*other)) {
            true
        } else {
            continue;
        };
        found = context
            .passed(condition, was)
            .or(found)
            .or(Some(Passed::Other));
    }
    found
}

impl GuardContext<'_> {
    fn passed(&self, condition: &Expr, was: bool) -> Option<Passed> {
        match condition {
            Expr::Not(inner) => self.passed(inner, !was),
            Expr::And(one, other) | Expr::Or(one, other) => {
                self.passed(other, was).or_else(|| self.passed(one, was))
            }
            Expr::Less(one, other) => {
                let argument_first = self.is_argument(one);
                let (argument, bar) = if argument_first {
                    (one, other)
                } else {
                    (other, one)
                };
                Some(Passed::Order {
                    name: plain(self.name(argument)?),
                    value: number(self.value(argument)?),
                    bar: plain(self.name(bar)?),
                    bar_value: number(self.value(bar)?),
                    strictly: !argument_first && was,
                })
            }
            Expr::Is(one, other) => {
                let is_version =
                    |expr: &Expr| matches!(expr, Expr::VersionOf(_) | Expr::SnapshotOf(_));
                if is_version(one) || is_version(other) {
                    return was.then_some(Passed::SameVersion);
                }
                let caller = [one, other].iter().any(|side| ***side == Expr::Caller);
                (caller && was).then_some(Passed::Holder)
            }
            _ => None,
        }
    }
}
