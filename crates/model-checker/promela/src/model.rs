//! Assembles the declarations and the single process of an exported model.
//!
//! The process repeats one `atomic` sequence: a prologue, one enabled command or the tick, and an epilogue that
//! normalises the state and reports violations.
//!
//! Invariant: every temporary in the state vector is 0 between transitions, so SPIN stores exactly the checker's
//! states. Promela cannot abort a transition; a discarded one leads to the initial state, which adds no state.
//!
//! A *command* is one possible transition of the compiled model, with a guard and a body. The *tick* advances time, and is only
//! enabled while nothing urgent is. To *normalise* is to renumber counters and ids without gaps. SPIN's *state vector* has the
//! variables that it stores for each state, and `hidden` variables are not in it.

use std::collections::BTreeMap;

use fencepost_compiler::ir::System;
use fencepost_document::collections::IntoTree;

use crate::expression::Expressions;
use crate::monitors::Monitors;
use crate::syntax::{Block, Stmt, all, clear, comment, for_range, not, print, set, when, write};
use crate::translate::{EPILOGUE, Translator};
use crate::variables::{Variable, Variables};
use crate::{d_step, normalise};

/// An exported model without its header.
pub(crate) struct Model {
    pub(crate) text: String,
    /// An upper bound on the size of SPIN's state vector, in bytes.
    pub(crate) vector_size: usize,
    /// Whether the model can discard a transition.
    pub(crate) discards: bool,
}

impl Model {
    pub(crate) fn new(system: &System) -> Model {
        let mut variables = Variables::new(&system.slots);
        let slots = declare_slots(system, &mut variables);
        let monitors = Monitors::new(system, &mut variables);
        let mut translator = Translator::new(
            system,
            &monitors,
            Expressions::new(system, &variables, &slots),
        );
        let transitions = transitions(system, &monitors, &mut translator);
        let subroutines = translator.take_subroutines();
        let (normalise, rank_length) = normalise::counters_and_ids(&variables, system);

        let mut text: String = variables.all.iter().map(Variable::declaration).collect();
        text += &format!(
            "\n/* Temporaries */\nhidden int i_, n_;\nhidden int rank_[{}];\n",
            monitors.rank_length().max(rank_length as usize)
        );
        let mut step = clear(monitors.flags().map(|it| it.1));
        step.append(&mut translator.expressions.prologue);
        step.push(transitions);
        if !subroutines.is_empty() {
            step.push(Stmt::Goto(EPILOGUE));
            step.extend(subroutines);
        }
        step.push(Stmt::Label(EPILOGUE));
        if translator.discards {
            text += "bit cut_off_;\n";
            let reset = variables.all.iter().map(|it| set(&it.name, it.initial));
            step.extend(when(
                "cut_off_",
                reset.chain([set("cut_off_", 0)]).collect(),
            ));
        }
        step.extend(normalise);
        step.extend(monitors.normalise());

        // Four words cover SPIN's own fields.
        let mut words = 4 + variables.all.len();
        let frames = translator
            .frames
            .iter()
            .map(|(frame, length)| (frame.array(), *length, frame.is_saved));
        let temps = ("temp_".to_owned(), translator.expressions.temps.len(), true);
        for (array, length, is_saved) in frames.chain([temps]).filter(|it| it.1 > 0) {
            if is_saved {
                step.extend(for_range(0, length, vec![set(format!("{array}[i_]"), 0)]));
                words += length;
            } else {
                text += "hidden ";
            }
            text += &format!("int {array}[{length}];\n");
        }
        let mut reports = Vec::new();
        for (property, flag) in monitors.flags() {
            let name = property.id(&system.program).name();
            text += &format!(
                "\n#if defined(CHECK_ALL) || defined({})\n#define check_{flag} assert(!{flag})\n#else\n#define check_{flag} skip\n#endif\n",
                define(name)
            );
            reports.extend(when(
                flag,
                vec![
                    print("violated", name),
                    Stmt::Simple(format!("check_{flag}")),
                ],
            ));
        }

        // No transition leads to the initial state, so its violation is reported on leaving it.
        let is_violated_initially = system
            .violated
            .as_ref()
            .is_some_and(|it| system.initial[usize::from(it.0)] != 0);
        let at = if is_violated_initially { 0 } else { step.len() };
        step.splice(at..at, reports);

        d_step::group(&mut step);
        text += "\ninit {\n  do\n  :: atomic {\n";
        write(&mut text, &step, 2);
        text += "  }\n  od\n}\n";
        Model {
            text,
            vector_size: 4 * words,
            discards: translator.discards,
        }
    }
}

/// The macro that turns a property into an assertion.
pub(crate) fn define(property: &str) -> String {
    format!("CHECK_{}", property.to_uppercase().replace('-', "_"))
}

/// Declares all slots but those of the checker's monitors.
fn declare_slots(system: &System, variables: &mut Variables) -> BTreeMap<u16, String> {
    let violated = system.violated.as_ref().map(|it| it.0);
    (0..)
        .zip(system.slots.iter().zip(&system.initial))
        .filter(|(at, _)| !system.monitor_slots.contains(at) && Some(*at) != violated)
        // Each variable gets at least a byte, because a slot's maximum only holds between transitions.
        .map(|(at, (slot, initial))| {
            (
                at,
                variables.declare(
                    &slot.name,
                    slot.most.max(255).into(),
                    *initial,
                    slot.meaning,
                ),
            )
        })
        .into_map()
}

/// The choice among the commands and the tick.
fn transitions(system: &System, monitors: &Monitors<'_>, translator: &mut Translator<'_>) -> Stmt {
    let guarded = |label: &str, guard: String, mut body: Block| {
        body.insert(0, Stmt::Simple(format!("/* {} */ {guard}", comment(label))));
        body
    };
    let mut options = Vec::new();
    for (command, group) in system.commands.iter().zip(&system.groups) {
        options.push(guarded(
            &group.label,
            translator.query(&command.guard),
            translator.action(&command.body),
        ));
    }
    let can_tick = all(system
        .urgent
        .iter()
        .map(|it| not(&translator.query(&it.condition))));
    let tick = system.tick.iter().flat_map(|it| translator.action(it));
    options.push(guarded(
        "tick",
        can_tick,
        tick.chain(monitors.tick()).collect(),
    ));
    Stmt::Choice(options)
}
