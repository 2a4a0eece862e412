//! `fencepost export`: writes a model as Promela, the language of the SPIN model checker.
//!
//! A check can need several searches, each of which is a `Query`. An export has exactly one of
//! them. A *liveness* property requires that something eventually happens, and cannot be exported.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use fencepost_check::{Conclusion, Query, Request};
use fencepost_document::collections::OrderBy;
use fencepost_language::program::Program;
use fencepost_loader::{DEFAULT_MODEL, ModelFile};
use fencepost_promela::Head;
use fencepost_semantics::property::PropertyId;

use super::errors::plan_error;
use super::failure::Outcome;
use super::model_args::{ModelArgs, one_model, print_problems};
use super::output::{emit, emit_stderr};
use super::output_files::{Content, OutputFiles};
use super::overwrite::Inputs;
use super::property_arg::PropertyName;
use super::{CliError, CliResult};

/// Translate a model to Promela, the language of the SPIN model checker
///
/// Use the export to confirm a result with an independent tool. SPIN counts the same number of states as a Fencepost search
/// without symmetry reduction. If a model cannot be exported, the error says why.
#[derive(Args)]
#[command(after_help = "Examples:
  fencepost export study-guide --fencing reads --format promela --out guide.pml
  spin -o2 -o3 -a guide.pml && cc -O2 -DSAFETY -DNOREDUCE -DPRINTF -o pan pan.c && ./pan -m10000000

The file's header explains how to run it and how to read the counts.")]
pub(super) struct Export {
    /// The model file, or the name of a built-in model
    #[arg(value_name = "MODEL", default_value = DEFAULT_MODEL)]
    model: String,

    #[command(flatten)]
    model_args: ModelArgs,

    /// Export only this property, which can be built in or declared by the model (repeatable) [default: all built-in safety
    /// properties]
    ///
    /// Liveness properties, which require that something eventually happens, cannot be exported. Each property that the
    /// model declares needs a separate export.
    #[arg(long, value_name = "NAME", value_parser = PropertyName, hide_possible_values = true, value_delimiter = ',')]
    property: Vec<PropertyId>,

    /// Store the values of counters, up to a limit, instead of only their order; use this for a model that resets a counter
    #[arg(long)]
    bound_counters: bool,

    /// Never merge the notifications that wait in a client's queue; a full queue then fails an assertion
    #[arg(long)]
    exact_notices: bool,

    /// Let a client handle a merged notification any number of times, as the proofs of `check` do; SPIN may then report a
    /// violation that cannot really happen
    #[arg(long, conflicts_with = "exact_notices")]
    repeat_notices: bool,

    /// The language of the export
    #[arg(long, value_name = "FORMAT", value_enum)]
    format: Format,

    /// Write the export to this file [default: standard output]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// Promela, for SPIN
    Promela,
}

impl Export {
    pub(super) fn run(&self) -> CliResult {
        let mut files = OutputFiles::beside(Inputs::of_models(&[&self.model], false));
        if let Some(out) = &self.out {
            files.add(out, Content::Data);
        }
        files.during(|files| self.export(files))
    }

    fn export(&self, files: &mut OutputFiles) -> Outcome {
        let overrides = self.model_args.overrides()?;
        let file = one_model("export", &self.model)?;
        files.inputs.add_model(&file.origin, &overrides);
        let query = self.query(&file)?;
        files.start()?;

        let text = self.text(&file, &query)?;
        match &self.out {
            Some(out) => files.write(vec![(out.clone(), text.into_bytes())])?,
            None => emit(&text)?,
        }
        // An incomplete model is exported too, but the exit code says that it cannot pass a check.
        if query.model.omissions.is_empty() {
            Ok(0)
        } else {
            Ok(Conclusion::Unknown.exit_code())
        }
    }

    /// Selects the one search to export.
    fn query(&self, file: &ModelFile) -> Result<Query, CliError> {
        let overrides = self.model_args.obeyed_overrides(file)?;
        let request = Request::new(file, &overrides, &self.property);
        let plan = request.plan(self.model_args.variant.as_deref());
        let mut plan = plan.map_err(plan_error)?;
        // A proof must also cover the executions in which steps take less than a tick, so export
        // the model that has them.
        if plan.model.program.could_be_faster() {
            plan.model = plan.model.without_lockstep();
        }
        print_problems(&plan.model);
        let is_liveness = |id: &PropertyId| id.is_liveness(&plan.model.program);
        // A property that the model declares has a search of its own. `selected` returns that
        // property.
        let selected = |query: &Query| PropertyId::selected_in(&query.model.program);
        let cannot_export = |id: PropertyId| {
            CliError::invalid(format!(
                "`{id}` is a liveness property, which cannot be exported; use `check` for it"
            ))
        };
        if let Some(id) = self.property.iter().copied().find(is_liveness) {
            return Err(cannot_export(id));
        }
        let mut queries = plan.queries();
        // Sort the searches for liveness properties last, so that the first search can be exported
        // if any can.
        queries.order_by(|it| selected(it).filter(is_liveness).is_some());
        let query = queries.remove(0);
        if let Some(id) = selected(&query).filter(is_liveness) {
            return Err(cannot_export(id));
        }
        for id in queries
            .iter()
            .filter_map(selected)
            .filter(|id| !is_liveness(id))
        {
            let advice = format!(
                "`{id}` must be exported separately; run the command with only --property {id}"
            );
            if plan.asked_by_name {
                return Err(CliError::invalid(advice));
            }
            emit_stderr(&format!("note: {advice}"));
        }
        Ok(query)
    }

    fn text(&self, file: &ModelFile, query: &Query) -> Result<String, CliError> {
        let Format::Promela = self.format;

        let mut program = Program::clone(&query.model.program);
        if self.exact_notices {
            program = program.without_merged_notices().unwrap_or(program);
        }
        if self.repeat_notices {
            program = program.with_repeated_handlers().unwrap_or(program);
        }
        // A *class* is a group of counter variables. With `ranks`, the state keeps only the order
        // of their values.
        for class in program.classes.keys() {
            program.add_counter_keys(class);
        }
        if self.bound_counters {
            program
                .classes
                .iter_mut()
                .for_each(|class| class.ranks = false);
        }
        let asked = query.checks().filter(|it| !it.is_liveness());
        let head = Head {
            name: file.name.clone(),
            source: file.origin.clone(),
            counts: None,
        };
        fencepost_promela::promela(&program, asked, &head).map_err(CliError::invalid)
    }
}
