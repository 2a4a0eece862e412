//! Replays a failed search in the interpreter to report a model error with its source location and path.
//!
//! A *model error* is a mistake in the model's own code that only shows when the code runs. The search reports it as a list of
//! *choices*, each of which selects one transition. A *link* holds the messages in flight from one sender to one server, and has a
//! limited size.

use fencepost_document::SpecError;
use fencepost_loader::Model;
use fencepost_search::{Cause, Failure};
use fencepost_semantics::choice::Choice;
use fencepost_semantics::interpreter::{Event, ModelError, Product, StoppedTime};
use fencepost_semantics::property::CheckSet;
use fencepost_trace::{Trace, time};

use crate::verdict::verdict_words::needed_pace;

/// A model error found during the search, such as a value out of range or an ordering on `none`.
#[derive(Clone, Debug)]
pub struct RuntimeError {
    /// The diagnostic, with its source location.
    pub error: SpecError,
    /// The cheapest path to the error, one line per event. The last event fails.
    pub path: Vec<String>,
}

impl RuntimeError {
    /// Explains a search failure, or returns `None` if the model did not cause it.
    #[must_use]
    pub fn of(failure: &Failure, model: &Model) -> Option<RuntimeError> {
        if failure.cause != Cause::Model {
            return None;
        }
        let end_in = |model: &Model| {
            let product = Product::new(&model.program, CheckSet::selected_in(&model.program));
            (replay(&product, &failure.choices), product)
        };
        // A path that leads to no error in this model comes from a search with faster steps or larger links.
        let mut searched = model.clone().with_growing_links().flat_map(|model| {
            let faster = (model.program.could_be_faster()).then(|| model.without_lockstep());
            [model].into_iter().chain(faster)
        });
        let explaining = searched.find(|model| !matches!(end_in(model), (End::Unexplained, _)));
        let model = explaining.as_ref().unwrap_or(model);
        let (end, product) = end_in(model);
        let (error, path) = match end {
            End::Failed(event, error) => {
                let trace = Trace::of_choices(&product, &failure.choices, None);
                let (mut path, last) =
                    (describe_path(&trace), describe_failing_event(model, &event));
                path.push(match model.program.timing {
                    Some(_) => format!(
                        "at {}, {last}",
                        time::instant(&model.program, trace.last_tick())
                    ),
                    None => last,
                });
                (diagnostic(&error, model), path)
            }
            End::Stopped(stopped) => {
                let choices = [&failure.choices[..], &stopped.choices].concat();
                let loop_from = failure.choices.len() + stopped.loop_from;
                let trace = Trace::of_choices(&product, &choices, Some(loop_from));
                let mut path = describe_path(&trace);
                path.push(
                    match trace
                        .episodes()
                        .iter()
                        .filter(|it| it.start >= loop_from)
                        .count()
                    {
                        1 => "the last step repeats forever".to_string(),
                        steps => format!("the last {steps} steps repeat forever"),
                    },
                );
                (diagnostic(&stopped.error, model), path)
            }
            End::Unexplained => (
                SpecError::new(&*failure.message),
                describe_path(&Trace::of_choices(&product, &failure.choices, None)),
            ),
        };
        let error = error.help(needed_pace(&model.program));
        Some(RuntimeError { error, path })
    }

    /// Renders the diagnostic, followed by the path.
    #[must_use]
    pub fn render(&self, color: bool) -> String {
        if self.path.is_empty() {
            return self.error.render(color);
        }
        let path = self.path.iter().map(|event| format!("\n    {event}"));
        format!(
            "{}\n  the shortest path that leads there:{}",
            self.error.render(color),
            path.collect::<String>()
        )
    }
}

/// What the interpreter finds at the end of a failure's path.
enum End {
    /// This event causes this error.
    Failed(Event, ModelError),
    /// The path leads to a loop of steps in which time never passes.
    Stopped(StoppedTime),
    /// The path does not lead to an error in this model.
    Unexplained,
}

fn replay(product: &Product, choices: &[Choice]) -> End {
    // Errors quote the real values of counters, but a loop only returns to the same state once the counters are renumbered.
    let (mut real, mut normalised) = (product.initial(), product.initial());
    for choice in choices {
        let Some(event) = product.event(&real, *choice) else {
            return End::Unexplained;
        };
        match (
            product.step_for_people(&real, &event, &mut Vec::new()),
            product.step(&real, &event),
        ) {
            (Ok(result), Ok(node)) => (real, normalised) = (result.node, node),
            (Err(error), _) | (_, Err(error)) => return End::Failed(event, error),
        }
    }
    product
        .stopped_time(&normalised)
        .map_or(End::Unexplained, End::Stopped)
}

pub fn describe_path(trace: &Trace) -> Vec<String> {
    trace
        .episodes()
        .into_iter()
        .map(|it| trace.describe_with_time(it))
        .collect()
}

fn diagnostic(found: &ModelError, model: &Model) -> SpecError {
    let source = found.at.and_then(|(code, _)| {
        let code = &model.program.codes[code];
        model.sources.get(usize::from(code.source))
    });
    let error = match (source, found.span(&model.program)) {
        (Some(source), Some(span)) => SpecError::at(&source.place(&span), &*found.message, ""),
        _ => SpecError::new(&*found.message),
    };
    error.help(found.way_out)
}

fn describe_failing_event(model: &Model, event: &Event) -> String {
    let program = &model.program;
    let who = match *event {
        Event::Act { thread, .. } => format!("the next step of {}", program.thread_name(thread)),
        Event::Proceed { thread, .. } => {
            format!(
                "the operation that {} waits for resumes",
                program.thread_name(thread)
            )
        }
        Event::Deliver { message, .. } => {
            let sender = program.sender(message);
            format!("a message from {} arrives", program.thread_name(sender))
        }
        Event::Handle { client, .. } | Event::Arrive { client, .. } => {
            format!("{} handles a notification", model.client_name(client))
        }
        Event::Serve {
            instance: ref rule, ..
        } => {
            let service = &program.services[rule.service];
            let rule = &service.acts[usize::from(rule.number)];
            program.codes[rule.code].name.clone()
        }
        Event::Fault {
            instance: ref fault,
            ..
        } => {
            let service = &program.services[fault.service];
            let fault = &service.faults[usize::from(fault.number)];
            format!("{}: fault {}", service.name, fault.name)
        }
        Event::Time(_) => "time passes".to_string(),
        Event::Jump { clock, .. } => {
            let clock = &program.adversary.clocks.all[usize::from(clock)];
            format!("the clock of {} jumps", clock.name)
        }
        Event::Begin { .. } => "the initial state".to_string(),
        Event::Recover { .. } | Event::Restart { .. } => "recovery after a restart".to_string(),
        Event::Tick => "the next tick".to_string(),
        Event::Pause(_) | Event::Resume(_) | Event::Crash(_) | Event::Part { .. } | Event::Heal => {
            "a fault starts or ends".to_string()
        }
    };
    format!("{who}: this step fails")
}

#[cfg(test)]
mod tests {
    use super::RuntimeError;
    use crate::run::search::Query;
    use fencepost_loader::ModelFile;
    use fencepost_search::{Limits, Plain};
    use fencepost_semantics::property::Property;

    #[test]
    fn an_overflow_error_names_the_queue() {
        let text = "name = \"full\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
                    \x20 line: queue of client at most 2\noperation enter\n  refuse if caller in line\n\
                    \x20 push caller to line\n  owner = first of line\n'''\n\
                    [client.worker]\ncopies = 3\ncode = '''\nwait any\nenter: lock.enter\n       stop\n'''\n";
        let file = ModelFile::parse("full.toml", text);
        let file = file.unwrap_or_else(|found| panic!("{}", found[0]));
        let model = file.model(None, &[]).expect("it can be searched");
        let query = Query::new(model.clone(), vec![Property::GrantOverlap.into()]);
        let found = query.search(&Plain, &Limits::default());
        let failure = found.expect_err("the queue overflows");
        let result = RuntimeError::of(&failure, &model).expect("it is the model's");
        let result = result.render(false);
        for words in [
            "`line` is full: it holds 2 at most",
            "increase the `at most` of its declaration",
        ] {
            assert!(result.contains(words), "{result}");
        }
    }
}
