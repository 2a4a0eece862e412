//! [`Translation`]: a design as a model file, with one service whose actions are the steps.
//!
//! The harms are invariants and no built-in properties, because those judge grants, threads and fair loops, of which a job has
//! none. Without clients, the model has no ticks and no messages either, which keeps it small.

mod attempts;
mod code;
mod decisions;
mod declarations;
pub(crate) mod event;
mod locks;
mod names;
mod place;
mod properties;
mod reads;
mod repeats;
mod rows;
mod steps;
mod variables;

use indexmap::IndexMap;

use crate::design::Design;
use crate::harm::Harm;
use code::Code;
use event::Event;
use variables::Variables;

#[derive(Debug)]
pub struct Translation {
    pub design: Design,
    /// The text after the top-level keys.
    tables: String,
    /// By the name of the action or fault.
    pub(crate) events: IndexMap<String, Event>,
    /// The variables that affect only one harm, and no step.
    private: IndexMap<String, Harm>,
}

impl Translation {
    pub fn of(design: Design) -> Translation {
        let variables = Variables::of(&design);
        let mut code = Code {
            text: variables.declarations().join("\n") + "\n",
            ..Code::default()
        };
        variables.write_procedures(&mut code);
        for place in variables.places() {
            variables.write_step(&mut code, place);
        }
        variables.write_starts_and_ends(&mut code);
        variables.write_expiries(&mut code);
        let faults = variables.write_faults(&mut code);

        let mut tables = format!(
            "[parameter]\nworkers = {}\n\n[service.system]\ncode = '''\n\
             # Attempt `a` is that of worker `a`, and attempt `workers + a` is its late request.\n{}'''\n",
            design.workers, code.text
        );
        if !faults.is_empty() {
            tables += "\n[adversary.system]\n";
            tables.extend(faults.iter().map(|fault| format!("{fault} = \"any\"\n")));
        }
        tables.extend(design.harms().map(|harm| variables.property(harm)));
        Translation {
            events: code.events,
            private: variables.private(),
            design,
            tables,
        }
    }

    /// Whether the search for this harm can do without the variable.
    pub fn serves_another(&self, variable: &str, harm: Harm) -> bool {
        self.private.get(variable).is_some_and(|own| *own != harm)
    }

    /// The model file. `keys` are its top-level keys, each on a line.
    pub fn text(&self, keys: &str) -> String {
        let jobs = (1..).zip(&self.design.jobs);
        let comments =
            String::from_iter(jobs.map(|(number, job)| format!("# Job {number}: {job}\n")));
        let bounds = (self.design.bound()).map(|bound| format!("bounds = [\"{bound}\"]\n"));
        format!(
            "{comments}#\n# Each worker runs one job for one piece of work. Each step is an action, which sets the next.\n\n{keys}{}\n{}",
            bounds.unwrap_or_default(),
            self.tables
        )
    }
}
