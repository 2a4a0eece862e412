//! States the cause of a violation in a few sentences.
//!
//! The last sentence is the harm, which restates the oracle's witness (`conclusion`) or a user property's condition
//! (`user`). The sentences before it are facts that the trace shows: the `faults`, how the `parties` lost the lock and
//! why they went on (`holders`), the `conditions` that let them and the `data` that decided those, who is `waiting`
//! in a loop, and calls that are missing (`omissions`). `facts` keeps the most important ones that fit.

mod conclusion;
mod conditions;
mod context;
mod data;
mod facts;
mod faults;
mod holders;
mod omissions;
mod parties;
mod user;
mod waiting;
mod work;

use fencepost_language::program::{Pc, ThreadId};
use fencepost_oracle::Witness;
use fencepost_semantics::property::{CheckId, Property, carrier};

use crate::Trace;
use crate::rounding::Rounding;
use crate::slice::{Criteria, Slice};
use crate::timeline::View;
use crate::witness::witness;
use context::Context;

/// The length of the longest cause.
pub(crate) const MAX_WORDS: usize = 80;

/// Why a trace violates a property.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Explanation {
    /// The cause and the harm, in at most 80 words.
    pub cause: String,
    /// Further sentences, such as what to write if the model does not say what its author means.
    pub notes: Vec<String>,
}

impl Explanation {
    /// Quotes the model's code if the view has its sources.
    #[must_use]
    pub fn of(trace: &Trace, property: CheckId, view: View<'_>) -> Explanation {
        let name = trace.property_name(property);
        let without_cause = |cause| Explanation {
            cause,
            notes: Vec::new(),
        };
        let evidence = trace.evidence();
        let (criteria, witness) = match &evidence {
            Some(evidence) => (
                Criteria::of_condition(trace, evidence),
                Witness::UserProperty,
            ),
            None => match witness(trace, property) {
                Ok(witness) => (Criteria::of_witness(trace, property, &witness), witness),
                Err(why) if trace.violation(property).is_some() => {
                    return without_cause(format!(
                        "Concrete replay does not confirm the violation of {name}: {why}."
                    ));
                }
                Err(_) => return without_cause(format!("Nothing in this trace violates {name}.")),
            },
        };
        let context = Context::new(trace, view, Slice::from(trace, criteria));
        let mut notes = conclusion::notes(&context, &witness);
        let mut harm = match &evidence {
            Some(evidence) => user::conclusion(&context, evidence),
            None => conclusion::of(&context, &witness),
        };
        if facts::words(&harm) > MAX_WORDS * 2 / 3 {
            notes.insert(
                0,
                std::mem::replace(&mut harm, format!("This decides {name}.")),
            );
        }
        let parties = parties::of(&context, &witness);
        let mut facts = faults::facts(&context, &parties);
        facts.extend(holders::facts(&context, &parties));
        let pending = evidence.and_then(|it| it.since);
        if trace.violation(property).is_none() || pending.is_some() {
            facts.extend(waiting::facts(&context, &witness, pending));
        }
        facts.extend(omissions::fact(&context, &witness));
        facts.extend(data::facts(&context, &witness, &parties));
        let cause = facts::paragraph(facts, MAX_WORDS - facts::words(&harm)) + &harm;
        let rounding = Rounding::of(trace);
        Explanation {
            cause: rounding.apply(&cause),
            notes: notes.iter().map(|it| rounding.apply(it)).collect(),
        }
    }

    /// The cause and the notes in one paragraph.
    #[must_use]
    pub fn paragraph(self) -> String {
        [vec![self.cause], self.notes].concat().join(" ")
    }
}

/// Explains in one paragraph why the trace violates the property.
#[must_use]
pub fn explain(trace: &Trace, property: Property) -> String {
    let property = carrier::resolve(trace.program(), property);
    Explanation::of(trace, property, View::default()).paragraph()
}

/// In a counterexample to progress, the threads of the holders that lack only a mark, each with the instruction at
/// which it stays or the last one of the loop that it repeats.
#[must_use]
pub fn unmarked_holders(trace: &Trace, property: CheckId) -> Vec<(ThreadId, Pc)> {
    match trace.loop_from.and_then(|_| witness(trace, property).ok()) {
        Some(Witness::StuckLock(it) | Witness::LeakedLock(it) | Witness::NoWorkDone(it)) => {
            it.unmarked
        }
        _ => Vec::new(),
    }
}
