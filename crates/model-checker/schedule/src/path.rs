//! A schedule that lists every event in order: its `path`, and the `loop` that repeats after it.
//!
//! Such a schedule is usually a saved counterexample. The code calls the `path` its *stem*, and the `loop` its *cycle*. Each entry is
//! a time and the name of an event, such as `"0 A runs acquire"`. An entry names an event without its outcome, so that the same path
//! can run in a repaired model.
//!
//! An event is *enabled* if the model allows it in the current state. A *busy loop* is code that a thread repeats while it waits,
//! such as polling for a lock, and a *round* is one repetition. In *lockstep*, each thread takes one step per tick.

use std::collections::BTreeMap;

use fencepost_document::fields::{Field, Fields};
use fencepost_document::wording::{listed, quoted};
use fencepost_document::{Errors, Location, SpecError};
use fencepost_language::program::Program;
use fencepost_loader::Model;
use fencepost_semantics::exact_rates;
use fencepost_semantics::interpreter::{Event, Product, ProductState, TimeEvent, awaits_lost_call};
use fencepost_semantics::property::CheckSet;
use fencepost_trace::time::{instant, title};
use fencepost_trace::{event_wordings, former_wording};

use crate::background::without_outcome;
use crate::{Execution, time};

/// The entry that only advances the time.
pub(super) const TIME_PASSES: &str = "time passes";

/// The entry that repeats the last round of busy loops until its time.
pub(super) const ROUND_REPEATS: &str = "the last round has repeated";

/// The keys of a schedule that is written client by client. They cannot be combined with a `path` or a `loop`.
pub(super) const EXCLUDED: [&str; 4] = ["client", "first", "happens", "until"];

/// An error lists at most this many enabled events.
const MAX_SUGGESTIONS: usize = 12;

struct Entry {
    time: u64,
    name: String,
    place: Location,
}

pub(super) struct EventPath {
    stem: Vec<Entry>,
    cycle: Vec<Entry>,
    /// Whether a step can take less than a tick.
    has_fast_steps: bool,
    /// The location of the last list, for errors about the whole path.
    place: Location,
}

impl EventPath {
    /// `None` if the schedule has no `path` and no `loop`.
    pub(super) fn read(
        fields: &Fields<'_>,
        program: &Program,
        errors: &mut Errors,
    ) -> Option<EventPath> {
        let (stem, cycle) = (fields.optional("path"), fields.optional("loop"));
        let lockstep = fields.optional("lockstep");
        if let Some(field) = &lockstep
            && (stem.is_none() || program.timing.is_some())
        {
            let title =
                "`lockstep` can be used only with a `path`, and only in a model that counts ticks";
            let error = SpecError::at(&field.node.place, title, "not allowed here");
            errors.push(error.help(["remove this line"]));
        }
        let has_fast_steps = lockstep.and_then(|it| errors.take(it.flag())) == Some(false);
        let place = cycle.as_ref().or(stem.as_ref())?.node.place.clone();
        for key in EXCLUDED {
            if let Some(field) = fields.optional(key) {
                let title = format!("a schedule with a `path` or `loop` cannot have `{key}`");
                let error = SpecError::at(&field.node.place, title, "not allowed here");
                errors.push(error.note("`path` and `loop` already list every event of the run"));
            }
        }
        let mut now = 0;
        let mut entries = |field: Option<Field<'_>>| {
            let nodes =
                field.and_then(|it| errors.take(it.list("events, as in `[\"0 A runs acquire\"]`")));
            let mut entries = Vec::new();
            for node in nodes.unwrap_or_default() {
                let entry =
                    time::entry_until(node, "an event", "0 A runs acquire", program, MAX_TICK);
                let Some((time, name)) = errors.take(entry) else {
                    continue;
                };
                if time < now {
                    let title = format!(
                        "the events must be in time order, but {} comes after {}",
                        instant(program, time),
                        instant(program, now)
                    );
                    errors.push(SpecError::at(
                        &node.place,
                        title,
                        "this entry is earlier than the previous entry",
                    ));
                }
                now = time;
                entries.push(Entry {
                    time,
                    name,
                    place: node.place.clone(),
                });
            }
            entries
        };
        Some(EventPath {
            stem: entries(stem),
            cycle: entries(cycle),
            has_fast_steps,
            place,
        })
    }

    /// Executes the path, and the loop once.
    pub(super) fn run(&self, mut model: Model) -> Result<Execution, SpecError> {
        if self.has_fast_steps {
            model = model.without_lockstep();
        }
        let mut walk = Walk::new(&model);
        self.stem.iter().try_for_each(|it| walk.follow(it))?;
        let loop_from = (!self.cycle.is_empty()).then_some(walk.events.len());
        self.cycle.iter().try_for_each(|it| walk.follow(it))?;
        if loop_from.is_some_and(|from| !walk.returns_to(from)) {
            let title = "the loop does not return to the state in which it starts";
            let error = SpecError::at(&self.place, title, "these events cannot repeat");
            return Err(error.help(["to run these events once, move them to `path`"]));
        }
        Execution::of_events(model.clone(), &walk.events, loop_from).map_err(|obstacle| {
            SpecError::at(&self.place, obstacle.title(&model), obstacle.label(&model))
        })
    }
}

/// A path can be as long as the run of any other schedule, and as a counterexample with the longest lease.
const MAX_TICK: u64 = 200_000;

/// An execution under construction.
pub(super) struct Walk {
    product: Product,
    node: ProductState,
    now: u64,
    /// The events so far. All the ticks until an entry's time are stored as one delay.
    events: Vec<Event>,
}

impl Walk {
    pub(super) fn new(model: &Model) -> Walk {
        let product = Product::new(&model.program, CheckSet::EMPTY);
        Walk {
            node: product.initial(),
            product,
            now: 0,
            events: Vec::new(),
        }
    }

    /// The enabled events that take no time, with their names. Equal names are numbered: `A runs ask #2`.
    pub(super) fn choices(&self) -> impl Iterator<Item = (Event, String)> {
        // The interpreter leaves some enabled events out of its list, and a saved path may name them too.
        let listed = self.product.events(&self.node);
        let unlisted = exact_rates::unlisted(&self.product.world.program, listed.clone());
        self.named(listed.into_iter().chain(unlisted))
    }

    fn named(&self, events: impl Iterator<Item = Event>) -> impl Iterator<Item = (Event, String)> {
        let mut counts = BTreeMap::<String, usize>::new();
        let numbered = move |event: Event| {
            let name = self.name(&event);
            let count = counts.entry(name.clone()).or_default();
            *count += 1;
            (
                event,
                if *count == 1 {
                    name
                } else {
                    format!("{name} #{count}")
                },
            )
        };
        events.filter(|it| it.duration() == 0).map(numbered)
    }

    fn name(&self, event: &Event) -> String {
        let program = &self.product.world.program;
        if let Event::Act { thread, .. } = *event {
            // A thread's `rests` are the places in its code at which it can stop between two steps.
            let pc = self.node.state.threads[thread].pc;
            let point = program
                .thread_code(thread)
                .rests
                .iter()
                .find(|it| it.pc == pc);
            let label = point.and_then(|it| it.label.as_deref()).unwrap_or_default();
            let name = format!("{} runs {label}", program.thread_name(thread));
            // This choice has its own name, so that it does not change the numbers (`#2`) in stored paths.
            let after = self.product.step(&self.node, event);
            let waits = after.is_ok_and(|node| awaits_lost_call(program, &node.state, thread));
            return name.trim().to_owned() + if waits { " and awaits a lost call" } else { "" };
        }
        let wordings = event_wordings(&self.product, &self.node, event);
        match wordings.first().filter(|it| !it.is_empty()) {
            Some(summary) => without_outcome(event, summary).trim().to_string(),
            None => "an event without effect".to_string(),
        }
    }

    /// Executes an event. On a run-time error of the model, returns the error's message.
    pub(super) fn fire(&mut self, event: &Event) -> Result<(), String> {
        let step = self
            .product
            .step_for_people(&self.node, event, &mut Vec::new());
        self.node = step
            .map_err(|error| format!("the model has an error: {error}"))?
            .node;
        self.now += event.duration();
        self.events.push(event.clone());
        Ok(())
    }

    /// Lets time pass until the entry's time, and then executes the entry's event.
    fn follow(&mut self, entry: &Entry) -> Result<(), SpecError> {
        let program = &*std::sync::Arc::clone(&self.product.world.program);
        let failure = |title| SpecError::at(&entry.place, title, "in this event");
        if entry.name == ROUND_REPEATS {
            let time = entry.time.saturating_sub(self.now).cast_signed();
            let event = Event::Time(TimeEvent::Repeat(time));
            if self.product.choice(&self.node, &event).is_none()
                || !self.product.ends_with_round(&self.events, time)
            {
                let title = format!(
                    "the events before this entry do not form a round that can repeat until {}",
                    instant(program, entry.time)
                );
                return Err(self.obstacle(entry, title));
            }
            return self.fire(&event).map_err(failure);
        }
        let (start, length) = (self.now, self.events.len());
        while self.now < entry.time {
            let delay = match program.timing {
                Some(_) => Event::Time(TimeEvent::Delay((entry.time - self.now).cast_signed())),
                None => Event::Tick,
            };
            if self.product.choice(&self.node, &delay).is_none() {
                let title = format!(
                    "time cannot pass from {} to {}, because another event must happen first",
                    instant(program, self.now),
                    instant(program, entry.time)
                );
                return Err(self.obstacle(entry, title));
            }
            self.fire(&delay).map_err(failure)?;
            self.events.truncate(length);
            self.events.push(Event::Time(TimeEvent::Delay(
                (self.now - start).cast_signed(),
            )));
        }
        if entry.name == TIME_PASSES {
            return Ok(());
        }
        let named = self
            .choices()
            .find(|(_, name)| *name == entry.name || former_wording(program, name) == entry.name);
        let Some((event, _)) = named else {
            let title = format!(
                "at {}, the event {} cannot happen",
                instant(program, self.now),
                quoted(&entry.name)
            );
            return Err(self.obstacle(entry, title));
        };
        self.fire(&event).map_err(failure)
    }

    /// The error for an entry that the model does not allow. It lists the events that are enabled instead.
    fn obstacle(&self, entry: &Entry, message: String) -> SpecError {
        let events = self.product.events(&self.node).into_iter();
        let mut names: Vec<_> = self.named(events).map(|it| it.1).collect();
        let more = names.len().saturating_sub(MAX_SUGGESTIONS);
        names.truncate(MAX_SUGGESTIONS);
        let help = (!names.is_empty()).then(|| {
            let more = if more > 0 {
                format!(", and {more} more")
            } else {
                String::new()
            };
            let time = title(&self.product.world.program);
            format!(
                "the events that can happen at that {time}: {}{more}",
                listed(&names, "and")
            )
        });
        SpecError::at(
            &entry.place,
            message,
            "the model cannot follow the path from this entry on",
        )
        .help(help)
    }

    /// Whether the walk ends in the state that it had before this position, up to the names of counters and ids.
    fn returns_to(&self, position: usize) -> bool {
        let after = |events: &[Event]| {
            let step = |node: ProductState, event| self.product.step(&node, &event).ok();
            events
                .iter()
                .flat_map(|event| event.unfolded(&self.product.world.program))
                .try_fold(self.product.initial(), step)
                .map(|it| it.state)
        };
        position < self.events.len() && after(&self.events[..position]) == after(&self.events)
    }
}
