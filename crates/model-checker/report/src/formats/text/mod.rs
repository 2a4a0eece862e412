//! The text report of `check`. It has two parts for each subject, so that the verdicts are printed before the advice is ready.
//!
//! A *subject* is one part of a report, such as a model, a storage or a file of jobs. The *advice* is everything that cannot change the
//! exit code, such as a suggested fix. The *closing block* is the final summary, with the result, the cause and the fix. With
//! `--storage`, an *early table* of what each fault does to the data can be printed even before the verdicts.

pub(crate) mod configuration;
mod parts;
mod variants;

use std::slice;

use fencepost_check::{CheckResult, EarlyTable, RuntimeError, describe_path};
use fencepost_loader::Model;
use fencepost_output::terminal::wrapped;
use fencepost_search::{Cause, Failure};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::CheckSet;
use fencepost_trace::Trace;

use crate::closing::{self, headline, omissions};
use crate::counterexample::finding::Detail;
use crate::options::ReportOptions;
use crate::scope::searches;
use crate::tables::fault_table::Table;
use crate::{Results, Subject, job, storage};

pub use crate::closing::summary::summary;

/// The whole report.
#[must_use]
pub fn report(results: Results<'_>, options: &ReportOptions, verbose: bool) -> String {
    let is_only_model = Results::of_models(results.models).only_subject().is_some();
    let reports = results.subjects().map(|subject| {
        let early = match subject {
            Subject::Storage(storage) => storage.check.early_table(),
            Subject::Model(check) => check.early_table(),
            Subject::Variants(_) | Subject::JobVariants(_) | Subject::Jobs(_) => None,
        };
        early.map(early_table).unwrap_or_default()
            + &verdicts(subject, is_only_model, options, verbose)
            + &advice(subject, options, verbose)
    });
    Vec::from_iter(reports).join("\n") + &summary(results, options, verbose)
}

/// The table of a storage that is known before the verdicts. It claims no pass, because the work may still get stuck.
pub fn early_table(early: &EarlyTable) -> String {
    let heading = format!(
        "{}: what each single fault does to the data",
        headline::title(&early.plan)
    );
    let outlook = "The table is not the whole result. The configured faults are checked next, and the check can still fail if the work gets stuck.";
    format!(
        "{}\n\n{}{}\n\n",
        wrapped(&heading, "", "  "),
        storage::table::of_early(early).text(),
        wrapped(outlook, "", "")
    )
}

/// The first part, with the counterexamples. For one configuration of a model, it does not depend on the search for a fix.
pub fn verdicts(
    subject: Subject<'_>,
    is_only_model: bool,
    options: &ReportOptions,
    verbose: bool,
) -> String {
    let errors = |results| omissions::text(results, options.color);
    let detail = if verbose {
        Detail::Verbose
    } else {
        Detail::BeforeBlock
    };
    let of_configuration =
        |check| errors(Results::of_model(check)) + &configuration::report(check, options, detail);
    match subject {
        Subject::Variants(checks) => {
            errors(Results::of_models(checks))
                + &variants::report(&Vec::from_iter(checks), is_only_model, options, verbose)
        }
        Subject::Model(check) => of_configuration(check),
        Subject::Storage(storage) => of_configuration(storage.check),
        Subject::JobVariants(checks) => {
            errors(Results::of_jobs(checks)) + &job::variants::text(checks, options, verbose)
        }
        Subject::Jobs(check) => {
            errors(Results::of_jobs(slice::from_ref(check)))
                + &job::text::of_configuration(check, options, verbose).answer
        }
    }
}

/// Renders the second part: the tables of faults, the statistics of the searches, and the closing block of one configuration.
pub fn advice(subject: Subject<'_>, options: &ReportOptions, verbose: bool) -> String {
    let tables = |checks: &[CheckResult], of_storage: Option<String>| {
        let tried = checks
            .iter()
            .filter_map(|check| Table::of(check, &options.invocation));
        let work = verbose.then(|| searches::summary(checks) + "\n");
        String::from_iter(
            tried
                .map(|table| table.text(options) + "\n")
                .chain(of_storage)
                .chain(work),
        )
    };
    let with_block = |check, of_storage| {
        let block = closing::configuration::with_commands(check, &options.invocation, verbose);
        format!(
            "\n{}{}",
            tables(slice::from_ref(check), of_storage),
            block.text(options.color, verbose)
        )
    };
    match subject {
        Subject::Variants(checks) => tables(checks, None),
        Subject::Model(check) => with_block(check, None),
        Subject::Storage(own) => {
            // The early table is printed again only if a harm with the configured faults has added to it.
            let printed =
                (own.check.early_table()).map(|early| storage::table::of_early(early).text());
            let table = storage::table::of(own).map(|table| table.text());
            with_block(
                own.check,
                table.filter(|table| printed.as_ref() != Some(table)),
            )
        }
        Subject::JobVariants(_) => String::new(),
        Subject::Jobs(check) => job::text::of_configuration(check, options, verbose).rest,
    }
}

/// The message for a failed search, including the path to a model error or panic.
#[must_use]
pub fn failure(failure: &Failure, model: &Model) -> String {
    match failure.cause {
        Cause::Internal => format!(
            "error: the checker panicked: {}\n  the path that led to it: {}\n  this is a bug in \
             fencepost, not in your model; please report it with the model",
            failure.message,
            path(failure, model).join(", ")
        ),
        _ => match RuntimeError::of(failure, model) {
            Some(error) => error.render(false),
            None => format!("error: {failure}"),
        },
    }
}

fn path(failure: &Failure, model: &Model) -> Vec<String> {
    let product = Product::new(&model.program, CheckSet::EMPTY);
    describe_path(&Trace::of_choices(&product, &failure.choices, None))
}
