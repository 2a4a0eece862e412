//! `--try-faults` checks a passing configuration again, with one more kind of fault at a time, and builds a table with one row for each
//! fault.
//!
//! The *base* is the check that has passed. Each fault gets a search for *safety* (nothing bad happens) and a search for *progress*
//! (the work eventually gets done). A fault *excuses* a property if no design could keep that property under the fault, and the
//! property is then not checked. The faults are tried in up to two *rounds*: the first has a small limit on states, and the second
//! retries with more states if the limit has left safety undecided. A proof is *vacuous* if the situation that its property is about
//! never arises.

mod kinds;
pub(crate) mod table;

use std::sync::Arc;

use fencepost_document::wording::joined;
use fencepost_language::program::{ClientKind, Instruction, LossKind, Machine};
use fencepost_loader::ModelFile;
use fencepost_search::meter::Purpose;
use fencepost_search::{Limit, Undecided, Verdict};
use fencepost_semantics::coverage::UncoveredKind;
use fencepost_semantics::property::PropertyId;

use crate::advice::try_faults::table::{FaultOutcome, FaultRow, FaultTable, FaultTrial};
use crate::decide::decided::Decided;
use crate::derived::limits::{self, StateLimit};
use crate::derived::{DerivedCheck, FAILED_SEARCH, Task};
use crate::plan::check_plan::CheckPlan;
use crate::run::notice::Notice;
use crate::run::search::is_progress;
use crate::run::session::Session;
use crate::verdict::assessment::Assessment;
use crate::verdict::searched::{PropertyResult, Searched};
use crate::verdict::status::Conclusion;
use kinds::{Fault, Kind};

/// Tries the faults in one of a model's checks: the first of the passing checks with the fewest violations. Returns the position of
/// that check, and its table.
pub fn try_faults(checks: &[&Decided], session: &mut Session) -> Option<(usize, FaultTable)> {
    let rank = |(_, check): &(usize, &&Decided)| {
        let violated = check
            .properties()
            .filter(|it| matches!(it.verdict, Verdict::Violated(_)));
        (why_not_passing(check).is_some(), violated.count())
    };
    let (position, check) = checks.iter().enumerate().min_by_key(rank)?;
    let table = match why_not_passing(check) {
        Some(_) if checks.len() > 1 => {
            Err("no variant proves all its required properties".to_owned())
        }
        Some(reason) => Err(reason),
        None => table(check, session),
    };
    Some((position, table))
}

/// Whether [`try_faults`] would try any fault in this check.
pub fn can_try_faults(check: &Decided) -> bool {
    why_not_passing(check).is_none()
}

/// Returns why faults cannot be tried in this check, or `None` if they can. An expected violation does not count as passing here,
/// because every fault would seem to cause it.
fn why_not_passing(check: &Decided) -> Option<String> {
    let status = PropertyResult::status_without_expectation;
    if check.worst_status_by(status) == Conclusion::Holds {
        return match check.conclusion_of_table() {
            Conclusion::Holds => None,
            Conclusion::Fails => Some("a single fault already causes a violation".to_owned()),
            _ => Some("the result for a single fault is already unknown".to_owned()),
        };
    }
    let mut rows = check.properties_by_weight();
    Some(
        match rows.find(|row| status(row).conclusion() != Conclusion::Holds) {
            Some(row) if row.vacuity().is_some() => format!("{} is already vacuous", row.id),
            Some(row) => format!("{} is already {}", row.id, row.word()),
            None if check.properties.is_empty() => "nothing was checked".to_owned(),
            None => "the model has an error".to_owned(),
        },
    )
}

/// Assesses a property so that a search that a limit has stopped counts as undecided, and not as unfinished.
fn assessment(row: &PropertyResult) -> Assessment {
    Assessment::of(row, false)
}

fn table(base: &Searched, session: &mut Session) -> FaultTable {
    let file = base.plan.file.as_ref().ok_or("the model has no file")?;
    let (program, states) = (&base.plan.model.program, limits::of_fault(base));
    let faults = kinds::all(program, file.is_short());
    let mut round = Round { base, file, states };
    let mut rows = round.run(faults.iter().map(|fault| (fault, None)).collect(), session);
    let (open, faults): (Vec<_>, Vec<_>) = rows
        .iter_mut()
        .zip(&faults)
        .filter(|(row, fault)| row.needs_more_states && !fault.kind.multiplies_servers(program))
        .unzip();
    round.states = limits::of_undecided_fault(base, faults.len());
    if states < round.states && !session.budget.limits_states() {
        let progress = open.iter().map(|row| row.progress.as_ref());
        let results = round.run(faults.into_iter().zip(progress).collect(), session);
        for (row, again) in open.into_iter().zip(results) {
            *row = again;
        }
    }
    Ok(rows.into_iter().map(|tried| tried.row).collect())
}

struct Round<'a> {
    base: &'a Searched,
    file: &'a ModelFile,
    /// The limit of each search for safety.
    states: usize,
}

struct Tried {
    row: FaultRow,
    /// Whether the limit on states has left safety under this fault undecided.
    needs_more_states: bool,
    /// The check of progress, which gets no more states in the second round.
    progress: Option<Searched>,
}

impl Round<'_> {
    /// Each fault comes with its check of progress, if an earlier round has made one.
    fn run(&self, faults: Vec<(&Fault, Option<&Searched>)>, session: &mut Session) -> Vec<Tried> {
        let count = faults.len();
        let tasks = (1..)
            .zip(faults)
            .map(|(number, (fault, progress))| -> Task<'_, Tried> {
                Box::new(move |session, plan| {
                    if let Some(notify) = session.notify {
                        let name = &fault.name;
                        notify(Notice::Fault {
                            name,
                            number,
                            count,
                        });
                    }
                    let tried = self.try_fault(fault, progress, count + 1 - number, plan, session);
                    tried.unwrap_or_else(|(outcome, reason)| Tried {
                        row: FaultRow {
                            fault: fault.name.clone(),
                            outcome,
                            notes: vec![reason],
                            trial: None,
                        },
                        needs_more_states: false,
                        progress: None,
                    })
                })
            });
        session.side_by_side(&self.base.plan, tasks.collect())
    }

    /// Checks safety, and then progress.
    fn try_fault(
        &self,
        fault: &Fault,
        known_progress: Option<&Searched>,
        faults_left: usize,
        own: &CheckPlan,
        session: &mut Session,
    ) -> Result<Tried, Untried> {
        let (plan, excused) = with_fault(self.base, own, self.file, fault)?;
        let (program, plan) = (Arc::clone(&plan.model.program), Arc::new(plan));
        let properties = plan.properties.iter();
        let (progress, safety): (Vec<_>, Vec<_>) =
            properties.partition(|id| id.is_liveness(&program));
        let mut check = Searched::new(&plan, Vec::new());
        let (servers, first_round) = (fault.kind.servers(&program), limits::of_fault(self.base));
        // Each affected server adds to the transitions of a state, so the first round divides its limit by their number.
        let weight = if self.states > first_round {
            1
        } else {
            servers
        };
        let mut search = |properties: Vec<PropertyId>, states, per_check| {
            let part = (!properties.is_empty()).then(|| {
                session.check_derived(DerivedCheck {
                    plan: CheckPlan {
                        properties,
                        ..CheckPlan::clone(&plan)
                    },
                    decisive: Vec::new(),
                    purpose: Purpose::Fault(fault.name.clone()),
                    limit: &mut StateLimit {
                        states,
                        is_total: false,
                        per_check,
                        shares: Some(faults_left),
                        for_progress: None,
                    },
                })
            });
            part.transpose().map_err(undecided)
        };
        let safety = search(safety, self.states / weight, None)?;
        let progress = match known_progress {
            _ if safety.iter().any(|part| part.error.is_some()) => None,
            Some(known) => Some(known.only(&progress)),
            // The searches for progress also allow steps that take less than a tick, which multiplies their states.
            None => search(
                progress,
                first_round / servers,
                Some(5 * (first_round / servers)),
            )?,
        };
        let kept = progress
            .as_ref()
            .map(|part| part.only(&part.plan.properties));
        for part in safety.into_iter().chain(progress) {
            if part.error.is_some() {
                check = part;
            } else {
                check.without_lock = check.without_lock.or(part.without_lock);
                check.extend(part);
            }
        }
        check.tolerate_harmless();

        let mut row = judge(self.base, fault, &check, &excused);
        if own.has_storage_table()
            && matches!(
                row.outcome,
                FaultOutcome::Survives | FaultOutcome::PartlyJudged
            )
        {
            let purpose = Purpose::Fault(fault.name.clone());
            let mut plan = CheckPlan::clone(&plan).metered(&own.meter, Some(purpose));
            plan.file.clone_from(&own.file);
            let decided = session.decide_derived(&check, plan);
            add_decision(&mut row, &decided.ok_or_else(|| undecided(FAILED_SEARCH))?);
        }
        let is_cut_off = |row: &PropertyResult| {
            let is_limit = matches!(
                row.verdict,
                Verdict::Unknown(Undecided::Limit(Limit::States(_)))
            );
            is_limit && !row.check().is_liveness()
        };
        Ok(Tried {
            needs_more_states: row.outcome == FaultOutcome::Undecided
                && check.properties().any(is_cut_off),
            progress: kept,
            row,
        })
    }
}

/// An outcome without a search, and its reason.
type Untried = (FaultOutcome, String);

fn undecided(reason: &str) -> Untried {
    (FaultOutcome::Undecided, reason.to_owned())
}

/// The check with the fault, and the required properties that it leaves out because the fault excuses them.
fn with_fault(
    base: &Searched,
    own: &CheckPlan,
    file: &ModelFile,
    fault: &Fault,
) -> Result<(CheckPlan, Vec<PropertyId>), Untried> {
    let not_applicable = |reason: &str| Err((FaultOutcome::NotApplicable, reason.to_owned()));
    if !has_messages(base, &fault.kind) {
        return not_applicable("no such message is sent");
    }
    let plan = own.with_settings(file, &fault.settings);
    let mut plan = plan.map_err(|error| undecided(error.title()))?;
    let program = &plan.model.program;
    match fault.kind.extent(program) {
        0 => return not_applicable(fault.kind.why_absent()),
        extent if extent <= fault.kind.extent(&base.plan.model.program) => {
            return Err((FaultOutcome::Enabled, "not searched again".to_owned()));
        }
        _ => {}
    }
    plan.accept(&base.plan.accepted);
    let plan = plan.narrowed();
    let (excused, properties): (_, Vec<_>) =
        (plan.properties.iter()).partition(|id| fault.kind.excuses(**id, &plan.model.program));
    if properties.is_empty() {
        return not_applicable("no design could satisfy any required property under this fault");
    }
    Ok((CheckPlan { properties, ..plan }, excused))
}

/// Whether the check has sent a message that the fault can affect, if it is a fault of messages.
fn has_messages(base: &Searched, kind: &Kind) -> bool {
    let (service, needs_answer) = match *kind {
        Kind::Message(service, kind) => (service, kind == LossKind::Answer),
        Kind::Delay(service) => (service, false),
        _ => return true,
    };
    let program = &base.plan.model.program;
    let coverage = base
        .searches
        .iter()
        .find_map(|it| it.found.coverage.as_ref());
    let runs = |code| {
        let mut never = coverage.iter().flat_map(|it| &it.never);
        !never.any(|it| it.code == code && it.what == UncoveredKind::Code)
    };
    let mut senders = program.reachable_codes();
    // An instant message between servers is never lost.
    if matches!(kind, Kind::Message(_, LossKind::Request))
        && program.network.delay(service).is_none()
    {
        senders = program.threads.iter().map(|it| it.code).collect();
        senders.extend(program.kinds.iter().flat_map(ClientKind::other_codes));
    }
    let mut lines = senders.iter().flat_map(|it| &program.codes[*it].lines);
    lines.any(|line| match line {
        Instruction::Send(_) if needs_answer => false,
        Instruction::Call(call) | Instruction::Send(call) => {
            call.service == service && runs(program.callee(call).code)
        }
        _ => false,
    })
}

/// Turns the verdicts under a fault into its row of the table. A violation takes precedence over an undecided property.
fn judge(base: &Searched, fault: &Fault, check: &Searched, excused: &[PropertyId]) -> FaultRow {
    let (mut broken, mut open, mut proved, mut doubt) = (Vec::new(), Vec::new(), Vec::new(), None);
    for row in check.properties_by_weight().filter(|row| row.is_required()) {
        let was_proved = base.properties.get(&row.id).map(assessment) == Some(Assessment::Holds);
        let reason = match (assessment(row), &row.verdict) {
            (_, Verdict::Unknown(why)) if why.is_limit() => Some(stopped(check, &fault.kind)),
            (_, Verdict::Unknown(why)) => Some(format!("{}: {why}", row.id)),
            (Assessment::Vacuous, _) if was_proved => row.vacuity(),
            (Assessment::Violated, _) if lacks_duplicate(&fault.kind, row) => {
                Some(format!("the delay alone breaks {}", row.id))
            }
            _ => None,
        };
        match assessment(row) {
            _ if reason.is_some() => open.push(row.id),
            Assessment::Violated => broken.push(row.id),
            Assessment::Holds => proved.push(row.id),
            _ => {}
        }
        doubt = doubt.or(reason);
    }

    let (outcome, properties, notes) = if !broken.is_empty() {
        let note = doubt.map(|_| "others undecided".to_owned());
        (FaultOutcome::Breaks, broken, Vec::from_iter(note))
    } else if let Some(reason) = doubt {
        let is_liveness = |id: &PropertyId| check.properties[id].check().is_liveness();
        let note = if open.iter().all(is_liveness) && !proved.iter().all(is_liveness) {
            format!("safety is proved, but not progress: {reason}")
        } else {
            reason
        };
        (FaultOutcome::Undecided, open, vec![note])
    } else if proved.is_empty() {
        let error = check
            .error
            .as_ref()
            .map(|it| format!("model error: {}", it.error.title()));
        let reason = error.unwrap_or("every proof is vacuous".to_owned());
        (
            FaultOutcome::Undecided,
            check.plan.properties.clone(),
            vec![reason],
        )
    } else {
        let outcome = match excused {
            [] => FaultOutcome::Survives,
            _ => FaultOutcome::PartlyJudged,
        };
        (outcome, proved, caveats(base, &fault.kind, check, excused))
    };
    let trial = FaultTrial {
        plan: Arc::clone(&check.plan),
        properties,

        states: check.statistics().states,
    };
    FaultRow {
        fault: fault.name.clone(),
        outcome,
        notes,
        trial: Some(trial),
    }
}

/// Corrects the row of a fault under which the verdicts pass, if the further checks of `check`, such as the table of a storage, keep it
/// from passing. Slowness and bounded delays also apply in each row of a storage's table.
fn add_decision(row: &mut FaultRow, check: &Decided) {
    let (outcome, note) = match check.conclusion_without_warnings() {
        Conclusion::Holds => return,
        Conclusion::Fails => (FaultOutcome::Breaks, "with"),
        Conclusion::Unknown | Conclusion::ModelError => {
            (FaultOutcome::Undecided, "no verdict with")
        }
    };
    let of_table = check.deciding_table().and_then(|table| table.failure());
    let failures = check.properties().filter(|row| row.status.is_failure());
    let broken = (failures.map(|row| row.id)).chain(of_table.map(|(_, harm)| harm));
    if let (Some(trial), FaultOutcome::Breaks) = (&mut row.trial, outcome) {
        trial.properties = broken.collect();
    }
    row.outcome = outcome;
    row.notes = vec![format!("{note} the faults of a row in the table below")];
}

/// Says why a search has stopped. A limit on states is not quoted, because its number includes the states of earlier searches.
fn stopped(check: &Searched, kind: &Kind) -> String {
    match check.cut_off() {
        Some(Limit::States(_)) | None => match kind.servers(&check.plan.model.program) {
            1 => "too many states".to_owned(),
            servers => format!("too many states with {servers} servers"),
        },
        Some(limit) => format!("cut off by {limit}"),
    }
}

/// Whether the fault is a duplicate, but the counterexample has no duplicate. The fault also adds a delay, which is then the real
/// cause.
fn lacks_duplicate(kind: &Kind, row: &PropertyResult) -> bool {
    matches!(kind, Kind::Message(_, LossKind::Nothing))
        && row
            .trace()
            .is_none_or(|it| it.faults().doubled_requests == 0)
}

/// Returns the notes for a fault that the model survives: what was not checked, and what the result depends on, apart from the size of
/// the fault and the bounds of the check itself.
fn caveats(base: &Searched, kind: &Kind, check: &Searched, excused: &[PropertyId]) -> Vec<String> {
    let model = &check.plan.model;
    let mut notes = match excused {
        [] => Vec::new(),
        _ if check
            .properties()
            .all(|it| !it.id.is_liveness(&model.program)) =>
        {
            vec!["safety holds, and liveness is not checked".to_owned()]
        }
        _ if check.properties().all(|it| !is_progress(it.id)) => {
            vec!["progress is not checked, and the other properties hold".to_owned()]
        }
        _ => vec![format!(
            "all properties hold except {}, which this row does not check",
            joined(excused.iter().map(ToString::to_string).collect(), "and")
        )],
    };
    if let Kind::Crash(of) | Kind::Restart(of) = kind
        && let [Machine::Server(service, _), ..] = of[..]
        && let service = &model.program.services[service]
        && service.on_restart.is_none()
        && service.state.iter().all(|it| it.survives)
    {
        notes.push("all its state is durable".to_owned());
    }
    let known = [base.bounds(), model.bounds()].concat();
    notes.extend(check.bounds().into_iter().filter(|it| !known.contains(it)));
    notes
}
