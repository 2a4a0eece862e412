//! Finished checks as test fixtures: built-in models, names that attempt injection, and long counterexamples.

use std::sync::Arc;

use fencepost_catalogue as catalogue;
use fencepost_check::{
    Backend, CheckResult, Mode, Options, Request, Search, Session, Status, WantedFixes,
};
use fencepost_loader::{ModelFile, Override};
use fencepost_report::Results;
use fencepost_report::formats::files;
use fencepost_report::{Invocation, TraceFormat};
use fencepost_search::{Counterexample, Fast, Limits, Verdict};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::Property;

/// How the program is called in these tests.
pub(crate) fn invocation() -> Invocation {
    Invocation {
        program: "fencepost".to_string(),
        explorer: ([127, 0, 0, 1], 3000).into(),
    }
}

/// Checks one catalogue model with these settings.
pub(crate) fn checked(model: &str, settings: &[&str]) -> CheckResult {
    asked(model, settings, &[])
}

/// Like `checked`, for these properties only.
pub(crate) fn asked(model: &str, settings: &[&str], properties: &[Property]) -> CheckResult {
    let options = Options {
        set: overrides(settings),
        property: properties.iter().map(|it| (*it).into()).collect(),
        ..Options::default()
    };
    check(&catalogue::get(model).expect("a built-in model"), options)
}

/// Checks one configuration, without a search for a fix.
pub(crate) fn check(file: &ModelFile, mut options: Options) -> CheckResult {
    (options.mode, options.fixes) = (Mode::FixedClients, WantedFixes::None);
    let result =
        fencepost_pipeline::check::<()>(&[file], &options, |_| Ok(session()), |_, _| Ok(()));
    result.expect("no error").0.checks.remove(0)
}

/// The default engine, without limits.
pub(crate) fn session() -> Session {
    Session::new(Backend::Fast(Fast::default()), &Limits::default())
}

fn overrides(settings: &[&str]) -> Vec<Override> {
    let parse = |it: &&str| Override::parse(it).expect("a setting");
    settings.iter().map(parse).collect()
}

/// Text that tries to break out of HTML, XML, Mermaid, templates and terminals.
pub(crate) const HOSTILE: &str = "</script><script>hacked=1</script><img src=x onerror=hacked=1>\
                           \"' onmouseover=hacked=1 x=' ]]> --> \u{1b}[2J\u{7}\r\n\u{202e}; end\n%%{init: {}}%% $$x$$ #lt; {{script}}";

/// The study guide's model with [`HOSTILE`] in every name.
pub(crate) fn hostile() -> CheckResult {
    let file = catalogue::get("study-guide").expect("a built-in model");
    let set = overrides(&["resource.fencing=on"]);
    let mut plan = Request::new(&file, &set, &[]).plan(None).expect("a plan");
    plan.name = HOSTILE.to_string();
    plan.summary = HOSTILE.to_string();
    plan.origin = HOSTILE.to_string();
    plan.argument = HOSTILE.to_string();
    plan.variant = Some(HOSTILE.to_string());
    let program = Arc::make_mut(&mut plan.model.program);
    for client in &mut program.clients {
        client.name = format!("{}{HOSTILE}", client.name);
    }
    session()
        .check_and_decide(plan, None)
        .expect("no error")
        .into()
}

/// A check of the study guide whose only finding is an arbitrary path of `steps` steps.
pub(crate) fn long_run(settings: &[&str], steps: usize) -> CheckResult {
    let file = catalogue::get("study-guide").expect("a built-in model");
    let plan = Request::new(&file, &overrides(settings), &[]).plan(None);
    let mut check = session()
        .check_one(plan.expect("a plan"), None)
        .expect("no error");
    let id = Property::UnlockedWrite.into();
    check.properties.retain(|other, _| *other == id);
    let row = check.properties.get_mut(&id).expect("the property applies");
    // The real counterexample would otherwise be the witness of the arbitrary path.
    let mut findings = row.search.found.clone();
    findings.violations.clear();
    row.search = Arc::new(Search::new(row.search.query.clone(), findings));
    row.verdict = Verdict::Reached(varied_path(&row.search.product(), steps));
    row.status = Status::Note;
    session().decide(check, None).expect("no error").into()
}

/// A deterministic path that takes many different events.
fn varied_path(model: &Product, steps: usize) -> Counterexample {
    let mut node = model.initial();
    let mut choices = Vec::new();
    for step in 0..steps {
        let possible = model.events(&node);
        let choice = step * 7 % 11 % possible.len();
        node = model
            .step(&node, &possible[choice])
            .expect("no runtime error");
        choices.push(choice as u64);
    }
    Counterexample {
        choices,
        loop_from: None,
    }
}

/// The first counterexample in this format.
pub(crate) fn first(trace_format: TraceFormat, run: CheckResult) -> String {
    let files =
        files::in_form(trace_format, Results::of_models(&[run]), &invocation()).expect("a form");
    files.into_iter().next().expect("a counterexample").content
}
