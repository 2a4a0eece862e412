//! Resolves the `[clock]` tables of a model, and keeps only the clock errors that the program can observe.
//!
//! A clock can run too fast or too slowly (its *rate*), be ahead of or behind true time (its *offset*), and *jump*. A rate matters
//! only for a clock that drives a timer, lease or wait. An offset matters only for a clock that the code reads with `now`.
//!
//! The *owner* of a clock is a server, a node on which clients run, or the shared state of a service. A *timed* program has real
//! durations instead of whole ticks. Each setting is paired with its `place`, which is its location in the model file.

use fencepost_document::help::Help;
use fencepost_document::wording::{listed, quoted};

use super::diagnostics::Diagnostics;
use super::number::to_id;
use super::types::contains_timer;
use crate::failed_calls::fails_at_any_time;
use crate::program::clocks::{Clock, ClockOwner, Clocks, JumpRule, Rate, beats, constant_phases};
use crate::program::{Base, Code, CodeId, Expr, Instruction, Literal, Program, Ticks, Variable};
use crate::resolve::declaration::{ClockDecl, ModelDecl, Offset};
use crate::syntax::limits;

/// The most that backward jumps can prolong a timer.
pub(super) fn max_backward_jump(decl: &ModelDecl) -> Ticks {
    let jumps = decl.adversary.clocks.iter();
    let jumps = jumps.filter_map(|clock| clock.jump.as_ref());
    let back = jumps.map(|(jump, _)| jump.back.saturating_mul(jump.times.unwrap_or(1)));
    back.max().unwrap_or(0)
}

/// The maximum skew between simultaneous readings.
pub(super) fn max_skew(decl: &ModelDecl) -> Ticks {
    // How far one clock can be from true time. Two clocks can be that far in opposite directions, so the result is doubled.
    let far = |clock: &ClockDecl| {
        let offset = match clock.offset.as_ref().map(|(offset, _)| offset) {
            Some(Offset::Apart(ticks)) => *ticks,
            Some(Offset::OneOf(all)) => {
                let all = all.iter().map(|ahead| ahead.unsigned_abs());
                all.max().unwrap_or(0)
            }
            Some(Offset::Any) | None => 0,
        };
        let jumps = clock.jump.as_ref().map_or(0, |(jump, _)| {
            let far = jump.ahead.max(jump.back);
            far.saturating_mul(jump.times.unwrap_or(1))
        });
        offset.saturating_add(jumps)
    };
    let far = decl.adversary.clocks.iter().map(far).max().unwrap_or(0);
    far.saturating_mul(2)
}

struct Owner {
    of: ClockOwner,
    name: String,
    /// The table names that apply to it, most specific first.
    names: Vec<String>,
    /// Whether it drives a timer, lease or wait.
    runs: bool,
    /// Whether code reads it.
    reads: bool,
}

pub(super) fn clocks(decl: &ModelDecl, program: &Program, report: &mut Diagnostics) -> Clocks {
    report.source = None;
    let decls = &decl.adversary.clocks;
    let owners: Vec<Owner> = owners(program)
        .into_iter()
        .filter(|owner| owner.runs || owner.reads)
        .collect();
    let is_timed = program.timing.is_some();
    let phases = if is_timed { constant_phases } else { beats };
    let mut clocks = Clocks::default();
    // The jump rules, each with the location of its setting. The clocks that get their jumps from the same setting share a rule.
    let mut jumping: Vec<(u32, JumpRule)> = Vec::new();
    let readers: Vec<&Owner> = owners.iter().filter(|owner| owner.reads).collect();
    let apart = readers.iter().map(|owner| match offset_of(decls, owner) {
        Some((Offset::Apart(ticks), _)) => i16::try_from(*ticks).ok(),
        _ => None,
    });
    // The maximum skew, if all clocks that are read have relative offsets.
    let widest = apart.collect::<Option<Vec<i16>>>();
    let widest = widest.and_then(|all| all.into_iter().max());
    clocks.relative = widest.is_some();
    for owner in &owners {
        let rates = most_specific(decls, owner, |decl| decl.rate.as_ref());
        let rates = rates.filter(|(rates, _)| rates[..] != [Rate::TRUE]);
        let offset = offset_of(decls, owner).filter(|_| owner.reads && readers.len() > 1);
        let jump = most_specific(decls, owner, |decl| decl.jump.as_ref());
        let jump = jump.filter(|(jump, _)| jump.times != Some(0) && jump.ahead + jump.back > 0);
        let places = [
            rates.map(|it| it.1),
            offset.map(|it| it.1),
            jump.map(|it| it.1),
        ];
        let Some(place) = places.into_iter().flatten().next() else {
            continue;
        };
        if clocks.all.len() == limits::CLOCKS.max {
            report.exceed_in_declaration(limits::CLOCKS, place);
            break;
        }
        // In ticks, a drifting clock that is only read still loads. The search answers unknown for it.
        if let Some((_, place)) = rates.filter(|_| owner.reads && owner.runs && !is_timed) {
            report_unbounded_drift(report, *place, &owner.name);
        }
        // `ahead` lists the initial offsets that the search tries, and `apart` is the greatest skew, if the model gives a skew.
        let (ahead, apart) = match offset {
            None => (vec![0], None),
            Some((Offset::OneOf(all), _)) => (all.clone(), None),
            Some((Offset::Apart(ticks), _)) => {
                let own = i16::try_from(*ticks).unwrap_or(i16::MAX);
                let all = widest.map_or(-own..=own, |widest| 0..=widest);
                // In a timed program, these numbers are indexes of durations, and only 0 and the extremes are listed. A second
                // search covers the offsets between the extremes.
                let is_listed = |it: &i16| [0, widest.unwrap_or(own)].contains(&it.abs());
                (
                    all.filter(|it| !is_timed || is_listed(it)).collect(),
                    Some(*ticks),
                )
            }
            Some((Offset::Any, place)) => {
                report_unbounded_offset(report, *place, &owner.name);
                (vec![0], None)
            }
        };
        let number = to_id(clocks.all.len());
        if let Some((jump, place)) = jump {
            if jump.times.is_none() && (jump.back > 0 || owner.reads) {
                report_unbounded_jumps(report, *place);
            }
            match jumping.iter_mut().find(|(known, _)| known == place) {
                Some((_, rule)) => rule.of.push(number),
                None => jumping.push((
                    *place,
                    JumpRule {
                        of: vec![number],
                        ahead: jump.ahead,
                        back: jump.back,
                        times: jump.times,
                    },
                )),
            }
        }
        clocks.all.push(Clock {
            of: owner.of,
            name: owner.name.clone(),
            beats: phases(rates.map_or(&[Rate::TRUE], |(rates, _)| rates)),
            ahead,
            apart,
            is_read: owner.reads,
        });
    }
    clocks.jumps = jumping.into_iter().map(|(_, rule)| rule).collect();
    clocks
}

/// The value from the most specific table that sets it.
fn most_specific<'p, T>(
    decls: &'p [ClockDecl],
    owner: &Owner,
    what: impl Fn(&'p ClockDecl) -> Option<&'p T>,
) -> Option<&'p T> {
    let mut names = owner.names.iter().map(Some).chain([None]);
    names.find_map(|name| {
        let mut named = decls.iter().filter(|decl| decl.of.as_ref() == name);
        named.find_map(&what)
    })
}

fn offset_of<'p>(decls: &'p [ClockDecl], owner: &Owner) -> Option<&'p (Offset, u32)> {
    let offset = most_specific(decls, owner, |decl| decl.offset.as_ref());
    offset.filter(|(offset, _)| *offset != Offset::Apart(0) && *offset != Offset::OneOf(vec![0]))
}

fn report_unbounded_drift(report: &mut Diagnostics, place: u32, name: &str) {
    let title = format!(
        "the clock of {} cannot drift, because the code reads it with `now`",
        quoted(name)
    );
    report
        .in_declaration(place, title)
        .label("with this setting, the clock's error would grow without limit")
        .note(
            "a drift rate is for timers, waits and leases, and not for readings of `now` that \
             the code compares",
        )
        .help(
            "use `offset` to give the maximum clock skew instead, or set the rate only for other \
             clocks, in `[clock.NAME]`",
        );
}

fn report_unbounded_offset(report: &mut Diagnostics, place: u32, name: &str) {
    let title = format!(
        "the offset of the clock of {} must have a limit",
        quoted(name)
    );
    report
        .in_declaration(place, title)
        .label("the code reads this clock with `now`")
        .note("`\"any\"` can only be used for clocks whose readings are never compared")
        .help("give the maximum skew, such as `offset = 3` in ticks or `offset = \"1s\"`");
}

fn report_unbounded_jumps(report: &mut Diagnostics, place: u32) {
    report
        .in_declaration(place, "the number of clock jumps must have a limit")
        .label("each jump adds to the clock's offset")
        .note(
            "the number can only be unlimited if the clock never jumps back and the code never \
             reads it",
        )
        .help(Help::replace(
            "write a number, such as `{}`",
            &["times = 1"],
        ));
}

/// Lists everything that has a clock, and finds out how the program uses each clock.
fn owners(program: &Program) -> Vec<Owner> {
    let mut owners = Vec::new();
    for (service, known) in program.services.iter_enumerated() {
        let codes: Vec<CodeId> = known.codes().collect();
        let conditions = known.acts.iter().map(|act| &act.condition);
        let guards = known
            .faults
            .iter()
            .filter_map(|fault| fault.condition.as_ref());
        let reads = codes.iter().any(|code| reads_clock(program, *code))
            || conditions.chain(guards).any(is_read);
        // Whether the service's shared variables (if `shared`) or each server's own variables include a timer or lease.
        let runs = |shared: bool| {
            let variables = if shared { &known.shared } else { &known.state };
            let grants = |code: &CodeId| has_leases(program, *code, shared);
            has_timers(variables) || codes.iter().any(grants)
        };
        let is_single = known.servers == 1;
        // The rules with `within`, whose deadline also runs on a clock.
        let mut late = known.acts.iter().filter(|act| act.within > 0);
        let of_shared = runs(true) || late.clone().any(|act| !act.of_each_server);
        let runs = runs(false)
            || codes
                .iter()
                .any(|code| has_timers_or_waits(program, *code, 0))
            || late.any(|act| act.of_each_server)
            || is_single && of_shared;
        for server in 0..known.servers {
            let name = match known.servers {
                1 => known.name.clone(),
                _ => format!("{} {}", known.name, server + 1),
            };
            owners.push(Owner {
                of: ClockOwner::Server(service, server),
                name,
                names: vec![known.name.clone()],
                runs,
                reads,
            });
        }
        if !is_single {
            owners.push(Owner {
                of: ClockOwner::Shared(service),
                name: format!("all {}", known.name),
                names: vec![known.name.clone()],
                runs: of_shared,
                reads: false,
            });
        }
    }
    for (node, known) in (0u8..).zip(&program.nodes) {
        let clients: Vec<_> = program
            .clients
            .iter()
            .filter(|one| one.node == node)
            .collect();
        let kinds: Vec<_> = clients
            .iter()
            .map(|one| &program.kinds[usize::from(one.kind)])
            .collect();
        let codes: Vec<CodeId> = kinds.iter().flat_map(|kind| kind.codes()).collect();
        let names = clients.iter().map(|client| client.name.clone());
        let of_kinds = kinds.iter().map(|kind| kind.name.clone());
        owners.push(Owner {
            of: ClockOwner::Node(node),
            name: known.name.clone(),
            names: names.chain([known.name.clone()]).chain(of_kinds).collect(),
            runs: has_timers(&known.state)
                || kinds.iter().any(|kind| has_timers(&kind.state))
                || codes
                    .iter()
                    .any(|code| has_timers_or_waits(program, *code, 1)),
            reads: codes.iter().any(|code| reads_clock(program, *code)),
        });
    }
    owners
}

fn has_timers(variables: &[Variable]) -> bool {
    variables
        .iter()
        .any(|variable| contains_timer(&variable.ty))
}

fn code(program: &Program, code: CodeId) -> &Code {
    &program.codes[code]
}

/// Whether the code grants an expiring lease in a shared field (if `shared` is true) or in a field of one server (if it is false).
fn has_leases(program: &Program, id: CodeId, shared: bool) -> bool {
    let mut lines = code(program, id).lines.iter();
    lines.any(|line| match line {
        Instruction::Grant { place, length, .. } => {
            length.is_some() && shared == matches!(place.base, Base::Shared(_))
        }
        _ => false,
    })
}

/// Whether a routine has timers of its own, has a timeout, or waits for more than `pace` ticks.
///
/// `pace` is 0 for servers. It is 1 for clients, because their `wait 1` means the next tick, however their clock runs.
fn has_timers_or_waits(program: &Program, id: CodeId, pace: i32) -> bool {
    // In continuous time, drift affects every wait.
    let pace = if program.timing.is_some() { 0 } else { pace };
    let is_short =
        |expr: &Expr| matches!(expr, Expr::Value(Literal::Number(ticks)) if *ticks <= pace);
    let waits = |line: &Instruction| match line {
        Instruction::Wait {
            least: min,
            most: max,
        } => !is_short(min) || max.as_ref().is_some_and(|max| !is_short(max)),
        Instruction::Await { within, .. } => within.is_some(),
        Instruction::Call(call) => {
            program.can_time_out(call) || call.within.is_some() && fails_at_any_time(program, call)
        }
        _ => false,
    };
    let code = code(program, id);
    has_timers(&code.locals) || code.lines.iter().any(waits)
}

fn reads_clock(program: &Program, id: CodeId) -> bool {
    let lines = code(program, id).lines.iter();
    lines
        .flat_map(Instruction::expressions)
        .any(|it| *it == Expr::Now)
}

fn is_read(expr: &Expr) -> bool {
    expr.subexpressions().any(|it| *it == Expr::Now)
}

pub(super) fn check_names(decl: &ModelDecl, program: &Program, report: &mut Diagnostics) {
    let owners = owners(program);
    let mut names: Vec<&str> = Vec::new();
    for name in owners.iter().flat_map(|owner| &owner.names) {
        if !names.contains(&name.as_str()) {
            names.push(name);
        }
    }
    for clock in &decl.adversary.clocks {
        if let Some(of) = &clock.of
            && !names.contains(&of.as_str())
        {
            report
                .in_declaration(
                    clock.place,
                    format!("there is nothing named {} that has a clock", quoted(of)),
                )
                .nearest(of, &names)
                .note(format!(
                    "you can set the clock of {}",
                    listed(&names, "and")
                ));
        }
    }
}
