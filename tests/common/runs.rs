//! Finished checks as test fixtures: built-in models, names that attempt injection, and long counterexamples.

use fencepost::catalogue;
use fencepost::check::{Row, Run, Status, plan};
use fencepost::report::Invocation;
use fencepost::search::{Fast, Outcome, Verdict};
use fencepost_loader::Override;
use fencepost_search::{Counterexample, Limits};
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
pub(crate) fn checked(model: &str, settings: &[&str]) -> Run {
    asked(model, settings, &[])
}

/// Like `checked`, for these properties only.
pub(crate) fn asked(model: &str, settings: &[&str], properties: &[Property]) -> Run {
    let file = catalogue::get(model).expect("a model of the catalogue");
    let overrides = settings.iter().map(|set| Override::parse(set));
    let overrides: Vec<_> = overrides.collect::<Result<_, _>>().expect("settings");
    let jobs = plan(&file, None, &overrides, properties).expect("a plan");
    let job = jobs.into_iter().next().expect("a job");
    Run::of(job, &Fast::default(), &Limits::default()).expect("no runtime error")
}

/// Text that tries to break out of HTML, XML, Mermaid, templates and terminals.
pub(crate) const HOSTILE: &str = "</script><script>hacked=1</script><img src=x onerror=hacked=1>\
                           \"' onmouseover=hacked=1 x=' ]]> --> \u{1b}[2J\u{7}\r\n\u{202e}; end\n%%{init: {}}%% $$x$$ #lt; {{script}}";

/// The study guide's model with [`HOSTILE`] in every name.
pub(crate) fn hostile() -> Run {
    let mut run = checked("study-guide", &["resource.fencing=on"]);
    run.job.name = HOSTILE.to_string();
    run.job.summary = HOSTILE.to_string();
    run.job.origin = HOSTILE.to_string();
    run.job.argument = HOSTILE.to_string();
    run.job.variant = Some(HOSTILE.to_string());
    let program = std::sync::Arc::make_mut(&mut run.job.model.program);
    for client in &mut program.clients {
        client.name = format!("{}{HOSTILE}", client.name);
    }
    run
}

/// A run whose only finding is an arbitrary path of `steps` steps.
pub(crate) fn long_run(settings: &[&str], steps: usize) -> Run {
    let mut run = checked("study-guide", settings);
    let asked = run.job.asked.iter().copied().collect();
    let found = varied_path(&Product::new(&run.job.model.program, asked), steps);
    let row = Row {
        property: Property::UnlockedWrite,
        verdict: Verdict::Reached(found),
        standing: Status::Note,
    };
    run.outcome = Outcome {
        violations: Default::default(),
        ..run.outcome
    };
    run.rows = vec![row];
    run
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
        choices.push(choice);
    }
    Counterexample {
        choices,
        loop_from: None,
    }
}
