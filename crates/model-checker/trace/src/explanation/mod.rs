//! States the cause of a violation in a few sentences.
//!
//! The last sentence describes the violation itself, and the code calls it the *harm*. It restates the *witness*, which is the
//! evidence that the oracle (an independent check of the concrete execution) has found. For a property that the user wrote, it
//! restates the property's condition instead. The modules `conclusion` and `user` write this sentence.
//!
//! The sentences before it are *facts* that the trace shows. They are drawn from the *slice*, the steps on which the violation
//! depends. `parties` finds the clients that are involved. `faults` describes the faults, `loss` how a client lost the lock,
//! `threads` where its threads were, and `beliefs` why it still believed that it held the lock. `checks` and `data` describe the
//! conditions and values that let it continue. `deadlock` and `waiting` say who waits for whom. `facts` then keeps the most
//! important sentences.

mod assignment;
mod beliefs;
mod checks;
mod conclusion;
mod conditions;
mod context;
mod data;
mod deadlock;
mod facts;
mod faults;
mod loss;
mod parties;
mod symptoms;
mod threads;
mod tokens;
mod user;
mod waiting;
mod work;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{Pc, ThreadId};
use fencepost_oracle::Witness;
use fencepost_semantics::property::CheckId;

use crate::Trace;
use crate::rounding::rounded;
use crate::slice::{Criteria, Slice};
use crate::timeline::View;
use crate::witness::witness;
use context::Context;
use deadlock::Deadlock;
use facts::Fact;
use parties::Party;
pub use symptoms::Symptom;

/// The target length of an explanation in characters, which is about four lines of a report.
const LENGTH: usize = 281;
/// The facts always get at least this many characters, however long the last sentence is.
const MIN_ROOM: usize = 150;

/// Why a trace violates a property.
#[derive(Clone, Debug)]
pub struct Explanation {
    /// The cause and the harm, in about four rows.
    pub cause: String,
    /// The beginning of the cause, which says what happens to the lock. It names no read or write of a storage.
    pub loss_of_lock: String,
    /// The lines of the model file that the cause names, by number.
    pub lines: BTreeMap<usize, String>,
    /// The names in the statements that the cause quotes.
    pub quoted_names: BTreeSet<String>,
    /// Further sentences, such as what to write if the model does not say what its author means.
    pub notes: Vec<String>,
    /// The defects of the design that the trace shows.
    pub symptoms: Vec<Symptom>,
    /// The names in the test that has let a request replace another client's lease. A parameter among them has a part in that.
    pub names_in_test: Vec<String>,
}

impl Explanation {
    /// Creates an explanation that has only a cause.
    #[must_use]
    pub fn new(cause: String) -> Explanation {
        Explanation {
            cause,
            loss_of_lock: String::new(),
            lines: BTreeMap::new(),
            quoted_names: BTreeSet::new(),
            notes: Vec::new(),
            symptoms: Vec::new(),
            names_in_test: Vec::new(),
        }
    }

    /// Quotes the model's code if the view has its sources.
    #[must_use]
    pub fn of(trace: &Trace, property: CheckId, view: View<'_>) -> Explanation {
        let trace = &*rounded(trace);
        let name = trace.property_name(property);
        let evidence = trace.evidence();
        let (criteria, witness) = match &evidence {
            Some(evidence) => (
                Criteria::of_condition(trace, evidence),
                Witness::UserProperty,
            ),
            None => match witness(trace, property) {
                Ok(witness) => (Criteria::of_witness(trace, property, &witness), witness),
                Err(why) if trace.violation(property).is_some() => {
                    return Explanation::new(format!(
                        "Replaying the steps does not confirm the violation of {name}: {why}."
                    ));
                }
                Err(_) => {
                    return Explanation::new(format!("Nothing in this trace violates {name}."));
                }
            },
        };
        let variables = criteria.variables.clone();
        let context = Context::new(trace, property, view, Slice::from(trace, criteria));
        let mut notes = conclusion::notes(&context, &witness);
        let mut harm = match &evidence {
            Some(evidence) => user::conclusion(&context, evidence),
            None => conclusion::of(&context, &witness),
        };
        if harm.chars().count() > LENGTH {
            notes.insert(
                0,
                std::mem::replace(&mut harm, format!("These steps decide {name}.")),
            );
        }
        let parties = parties::of(&context, &witness);
        let deadlock = Deadlock::of(&context, &witness, &parties);
        let mut facts = Vec::from_iter(deadlock.iter().map(|cycle| cycle.fact(&context)));
        facts.extend(facts_of(&context, &witness, &parties));
        let pending = evidence.and_then(|it| it.since);
        if trace.violation(property).is_none() || pending.is_some() {
            if !deadlock.as_ref().is_some_and(Deadlock::is_endless) {
                facts.extend(waiting::facts(&context, &witness, pending));
            }
        } else {
            facts.extend(data::harmful_write(&context, &variables));
        }
        facts.retain(|fact| fact.is_essential() || fact.times().all(|step| context.shows(step)));
        let room = LENGTH.saturating_sub(harm.chars().count()).max(MIN_ROOM);
        let paragraph = facts::paragraph(&facts, room);
        let cause = paragraph.whole + &harm;
        Explanation {
            lines: context.lines_in(&cause),
            quoted_names: context.quoted_names(&cause),
            cause,
            loss_of_lock: paragraph.before_access.trim_end().to_owned(),
            notes,
            symptoms: match &deadlock {
                Some(cycle) => symptoms::of_deadlock(&context, cycle),
                None => symptoms::of(&context, &witness, &parties, &facts),
            },
            names_in_test: (parties.iter())
                .find_map(|party| loss::names_in_test(&context, party))
                .unwrap_or_default(),
        }
    }

    /// The cause and the notes in one paragraph.
    #[must_use]
    pub fn paragraph(self) -> String {
        [vec![self.cause], self.notes].concat().join(" ")
    }
}

/// Collects the facts that lead to the violation. Among facts of the same rank, an earlier fact in the result is preferred.
fn facts_of(context: &Context<'_>, witness: &Witness, parties: &[Party]) -> Vec<Fact> {
    let has_loss = parties.iter().any(|it| it.lost.is_some());
    let mut facts = faults::facts(context, parties);
    facts.extend(tokens::shared(context, witness));
    // If a client is at fault, the servers have done what they were asked, and their state explains nothing.
    let mut is_clients_mistake = parties.iter().any(|it| it.at_work.is_some());
    let mut unexplained = Vec::new();
    for party in parties {
        facts.extend(threads::late_storage(context, party));
        facts.extend(loss::fact(context, party));
        if let Some(lost) = party.lost {
            if !party.is_promised {
                facts.extend(beliefs::after_loss(context, party, lost));
                facts.extend(beliefs::running_timer(context, party));
            }
            facts.extend(beliefs::late_notice(context, party, lost));
            facts.extend(threads::at_loss(context, party, lost));
            facts.extend(threads::long_work(context, party, lost));
        } else if let Some(fact) = beliefs::has_not_asked(context, party, parties) {
            facts.push(fact);
        } else if let Some(hold) = beliefs::without_grant(context, party) {
            facts.extend(hold);
            is_clients_mistake = true;
        } else {
            unexplained.push(party);
            facts.extend(beliefs::ignored_refusal(context, party));
            if has_loss || party.lock.is_none() {
                facts.extend(threads::before_hold(context, party));
                facts.extend(beliefs::running_timer(context, party));
            }
        }
    }
    // For `unlocked-write`, the last sentence already says that the writer did not have the lock.
    if let Witness::LostUpdate(outdated) = witness {
        facts.extend(beliefs::writes_without_grant(
            context,
            outdated.data,
            &unexplained,
        ));
    }
    if !is_clients_mistake {
        facts.extend(data::unreplicated(context, witness, parties));
        facts.splice(0..0, data::race(context, parties));
        facts.extend(checks::facts(context, witness, parties));
        facts.extend(data::origins(context, witness, parties));
    }
    facts
}

/// Explains in one paragraph why the trace violates the property.
#[must_use]
pub fn explain(trace: &Trace, property: impl Into<CheckId>) -> String {
    Explanation::of(trace, property.into(), View::default()).paragraph()
}

/// In a counterexample to a progress property, returns the threads of the holders that would count as healthy if their code were
/// marked `indefinitely`. Each thread comes with the instruction at which it stays, or with the last instruction of the loop that it
/// repeats.
#[must_use]
pub fn unmarked_holders(trace: &Trace, property: CheckId) -> Vec<(ThreadId, Pc)> {
    match trace.loop_from.and_then(|_| witness(trace, property).ok()) {
        Some(Witness::StuckLock(it) | Witness::LeakedLock(it) | Witness::NoWorkDone(it)) => {
            it.unmarked
        }
        _ => Vec::new(),
    }
}
