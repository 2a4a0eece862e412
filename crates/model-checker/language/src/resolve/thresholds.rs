//! Finds the thresholds of the comparisons of instants and of `left of` in a timed program, which has real durations.
//!
//! An *instant* is a reading of a clock plus a constant. Comparing two instants asks whether a later reading exceeds an earlier
//! reading by a certain duration, the *threshold*. For example, `now >= t + 10s` after `t = now` has the threshold 10 s. The search
//! does not store readings, but starts one timer for each threshold, so it must know all thresholds in advance.
//!
//! A data-flow analysis finds the *origins* of each instant: the code that read the clock, and the duration that was added.
//! A *setting* is a clock after a certain number of forward and backward jumps. `left of t` is the remaining time of a timer or
//! lease.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use fencepost_document::collections::IntoTree;

use super::diagnostics::Diagnostics;
use super::number::to_id;
use crate::analysis::instant_flow::{Facts, Flow};
use crate::program::clocks::ClockOwner;
use crate::program::stamps::{Setting, Stamps};
use crate::program::timing::Nanos;
use crate::program::{CodeId, Expr, Literal, Program};
use crate::transform::rewrite::Part;

/// The most origins of one value, and the most thresholds and clock settings of a program.
const LIMIT: usize = 128;

/// How an instant is computed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Origin {
    /// The code that reads the clock.
    code: CodeId,
    /// The sum of the durations that were added to the reading.
    plus: Nanos,
    /// Whether it can come from an earlier step.
    is_old: bool,
}

#[derive(Clone, Default, PartialEq)]
struct Origins {
    all: BTreeSet<Origin>,
    /// Whether there are too many to list.
    is_endless: bool,
}

impl Origins {
    fn new(all: BTreeSet<Origin>, is_endless: bool) -> Origins {
        let is_endless = is_endless || all.len() > LIMIT;
        Origins {
            all: if is_endless { BTreeSet::new() } else { all },
            is_endless,
        }
    }
}

impl Facts for Origins {
    fn read(code: CodeId) -> Origins {
        let (plus, is_old) = (0, false);
        Origins::new([Origin { code, plus, is_old }].into(), false)
    }

    fn moved(self, addends: &[i64]) -> Origins {
        let sums = self.all.iter().flat_map(|it| {
            addends.iter().map(|by| Origin {
                plus: it.plus.saturating_add(*by),
                ..*it
            })
        });
        Origins::new(sums.into_set(), self.is_endless)
    }

    fn stored(self, lasts: bool, _: u64) -> Origins {
        let all = self.all.iter().map(|it| Origin {
            is_old: it.is_old || lasts,
            ..*it
        });
        Origins::new(all.into_set(), self.is_endless)
    }

    fn join(self, other: Origins) -> Origins {
        Origins::new(&self.all | &other.all, self.is_endless || other.is_endless)
    }
}

/// Fills in the program's [`Stamps`], and drops the offsets that no comparison can observe.
pub(super) fn fill(program: &mut Program, report: &mut Diagnostics) {
    let mut stamps = Stamps {
        remainders: remainders(program),
        ..Stamps::default()
    };
    let flow = Flow::<Origins>::of(program, 0);
    // For each routine that reads a clock, the thresholds for which later readings are tested.
    let mut sources: BTreeMap<CodeId, BTreeSet<Nanos>> = BTreeMap::new();
    let mut endless = None;
    program.each_expression(&mut |code, expr| {
        stamps.reads_clock |= *expr == Expr::Now;
        if is_endless_sum(&flow, code, expr) {
            endless.get_or_insert(code);
        }
        let orders = match expr {
            Expr::Less(a, b) => vec![(a, b)],
            Expr::Is(a, b) => vec![(a, b), (b, a)],
            _ => return,
        };
        let origins = |it: &Expr| flow.value(code, it).unwrap_or_default().all;
        // An order is `low < high`, and an equality needs both orders. `a < b` holds if the reading of `b` exceeds the reading of
        // `a` by at least `gap + 1` nanoseconds. It fails if the reading of `a` exceeds the reading of `b` by at least `-gap`.
        for (low, high) in orders.into_iter().map(|it| (origins(it.0), origins(it.1))) {
            for (a, b) in low.iter().flat_map(|a| high.iter().map(move |b| (a, b))) {
                let gap = a.plus.saturating_sub(b.plus);
                let of_a = a.is_old.then_some(gap.saturating_add(1));
                sources.entry(a.code).or_default().extend(of_a);
                let of_b = b.is_old.then_some(gap.saturating_neg());
                sources.entry(b.code).or_default().extend(of_b);
                stamps.compares_stored |= a.is_old && b.is_old;
            }
        }
    });
    if let Some(code) = endless {
        return report_endless(program, &flow, code, report);
    }
    let thresholds: BTreeSet<Nanos> = sources.values().flatten().copied().into_set();
    stamps.thresholds = thresholds.into_iter().collect();
    stamps.settings = settings(program, &|code| sources.contains_key(&code));
    if let Some((problem, help)) = excess(&stamps) {
        report.unlocated(problem).help(help);
        return;
    }
    for (code, own) in sources {
        let all = (0..).zip(&stamps.thresholds);
        let indexes = all.filter(|it| own.contains(it.1)).map(|it| it.0);
        stamps.sources.insert(code, indexes.collect());
    }
    let compared: HashSet<_> = stamps.settings.iter().map(|it| it.clock).collect();
    for (id, clock) in (0..=u8::MAX).zip(&mut program.adversary.clocks.all) {
        clock.is_read = compared.contains(&Some(id));
        // An offset cannot be observed if the clock's readings are never compared, or if only one clock is compared.
        if !clock.is_read || compared.len() == 1 {
            (clock.ahead, clock.apart) = (vec![0], None);
        }
    }
    if let Some(timing) = &mut program.timing {
        timing.stamps = stamps;
    }
}

/// The message and the help for a limit that the program exceeds.
fn excess(stamps: &Stamps) -> Option<(String, &'static str)> {
    let longest = 4 * crate::program::timing::MAX_DURATION;
    let mut thresholds = stamps.thresholds.iter();
    if stamps.thresholds.len() > LIMIT {
        let problem = format!(
            "the code compares instants with more than {LIMIT} different durations between them"
        );
        Some((
            problem,
            "add only constant durations to instants, and not variables",
        ))
    } else if thresholds.any(|it| !(-longest..=longest).contains(it)) {
        let problem = "the code compares instants with more than 4 years between them";
        Some((problem.to_string(), "use shorter durations"))
    } else if stamps.settings.len() > LIMIT {
        let problem = format!("the clocks that are compared can jump in more than {LIMIT} ways");
        Some((problem, "allow fewer jumps, such as `times = 1`"))
    } else {
        None
    }
}

/// Whether the expression is a sum or a variable that has too many origins to list.
fn is_endless_sum(flow: &Flow<'_, Origins>, code: CodeId, expr: &Expr) -> bool {
    matches!(expr, Expr::Plus(..) | Expr::Minus(..) | Expr::Load(_))
        && flow.value(code, expr).is_some_and(|it| it.is_endless)
}

/// Reports the line that is most likely the cause: an addition that is stored.
fn report_endless(
    program: &Program,
    flow: &Flow<'_, Origins>,
    fallback: CodeId,
    report: &mut Diagnostics,
) {
    let lines = program.codes.iter_enumerated().flat_map(|(id, code)| {
        let lines = code.lines.iter().zip(&code.spans);
        lines.map(move |(line, span)| (id, line, span))
    });
    // Prefer a line that adds, then a line that does not compare, and then a line of the routine `fallback`.
    let cause = lines
        .filter(|it| !it.2.is_empty())
        .min_by_key(|(code, line, _)| {
            let mut parts = line.expressions();
            let adds =
                parts.any(|it| !matches!(it, Expr::Load(_)) && is_endless_sum(flow, *code, it));
            let compares = line
                .expressions()
                .any(|it| matches!(it, Expr::Less(..) | Expr::Is(..)));
            (!adds, compares, *code != fallback)
        });
    let (code, span) = cause.map_or((fallback, 0..0), |it| (it.0, it.2.clone()));
    report.source = Some(program.codes[code].source);
    report
        .error(
            &span,
            "adding to the same instant again and again is not supported in a timed model",
        )
        .label(format!(
            "this can be a clock reading plus any of more than {LIMIT} different durations"
        ))
        .help(
            "compute the instant from the clock each time, as in `due = now + period`; or \
             remove `time.step` to check the model in ticks",
        );
}

/// The settings of the clocks that the selected code reads.
fn settings(program: &Program, is_compared: &dyn Fn(CodeId) -> bool) -> Vec<Setting> {
    let mut owners = Vec::new();
    for (id, service) in program.services.iter_enumerated() {
        if service.codes().any(is_compared) {
            owners.extend((0..service.servers).map(|it| ClockOwner::Server(id, it)));
        }
    }
    for client in &program.clients {
        let kind = &program.kinds[usize::from(client.kind)];
        if kind.codes().any(is_compared) {
            owners.push(ClockOwner::Node(client.node));
        }
    }
    let clocks = &program.adversary.clocks;
    let mut settings = BTreeSet::new();
    for clock in owners.into_iter().map(|it| clocks.of(it)) {
        let rule = clock.and_then(|it| clocks.jumps_of(it).next());
        let times = rule.and_then(|it| it.times).unwrap_or(0);
        let most = |distance: Option<u16>| if distance > Some(0) { times } else { 0 };
        for ahead in 0..=most(rule.map(|it| it.ahead)) {
            let backs = 0..=most(rule.map(|it| it.back)).min(times - ahead);
            let clock = clock.map(to_id);
            settings.extend(backs.map(|back| Setting { clock, ahead, back }));
        }
    }
    settings.into_iter().collect()
}

/// The durations that `left of` is tested to exceed, longest first. `left of t > d` tests for `d`, and `left of t < d` for one
/// nanosecond less. A number in these comparisons is an index into the table of durations.
fn remainders(program: &mut Program) -> Vec<Nanos> {
    let durations = program.timing.iter().flat_map(|it| it.durations.clone());
    let (durations, mut all) = (Vec::from_iter(durations), BTreeSet::new());
    program.rewrite(&mut |part| {
        let orders = match part {
            Part::Expr(Expr::Less(a, b)) => vec![(&**a, &**b)],
            Part::Expr(Expr::Is(a, b)) => vec![(&**a, &**b), (&**b, &**a)],
            _ => return,
        };
        all.extend(orders.into_iter().filter_map(|order| match order {
            (Expr::Value(Literal::Number(it)), Expr::LeftOf(_)) => {
                Some(durations[it.unsigned_abs() as usize])
            }
            (Expr::LeftOf(_), Expr::Value(Literal::Number(it))) => {
                Some(durations[it.unsigned_abs() as usize] - 1)
            }
            _ => None,
        }));
    });
    all.into_iter().filter(|it| *it > 0).rev().collect()
}
