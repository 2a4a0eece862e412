//! The pages about the language, and about a system of one's own, tell the truth: every sample in them is a
//! model, or a part of one, and has the verdicts that the page says.

use std::fs;

use fencepost_loader::{Model, ModelFile, Override};
use fencepost_search::{Fast, Limits, Outcome};
use fencepost_semantics::property::Property;

use crate::common::{asked_of, explore, model};

const PAGE: &str = include_str!("../../docs/language.md");
const YOUR_SYSTEM: &str = include_str!("../../docs/your-system.md");

/// The samples in this language, in their order.
fn samples(page: &'static str, language: &str) -> Vec<&'static str> {
    let opening = format!("```{language}\n");
    let after = page.split(opening.as_str()).skip(1);
    after
        .map(|text| text.split("```\n").next().expect("its end"))
        .collect()
}

/// The whole model with this name.
fn whole(name: &str) -> &'static str {
    let line = format!("name    = \"{name}\"\n");
    let found = samples(PAGE, "toml")
        .into_iter()
        .find(|text| text.starts_with(&line));
    found.unwrap_or_else(|| panic!("no sample called {name}"))
}

fn word(outcome: &Outcome, model: &Model, property: Property) -> &'static str {
    outcome.verdict(property, &outcome.bounds(model)).word()
}

fn says(model: &Model, expected: &[(Property, &str)]) {
    let outcome = explore(model);
    for (property, verdict) in expected {
        assert_eq!(
            word(&outcome, model, *property),
            *verdict,
            "{}",
            property.name()
        );
    }
}

#[test]
fn the_first_model_has_the_verdicts_of_its_text() {
    says(
        &model(whole("first")),
        &[
            (Property::GrantOverlap, "proved"),
            (Property::DoubleGrant, "proved"),
            (Property::BeliefOverlap, "violated"),
            (Property::StaleOverwrite, "violated"),
            (Property::LostUpdate, "violated"),
        ],
    );
}

/// "One pause is enough."
#[test]
fn one_pause_is_enough_to_lose_an_update() {
    let first = model(whole("first"));
    let found = explore(&first);
    let counterexample = &found.violations[&Property::LostUpdate];
    let checked = fencepost_semantics::interpreter::Product::new(&first.program, found.asked);
    let trace = fencepost_trace::Trace::of_choices(&checked, &counterexample.choices, None);
    assert_eq!(trace.faults().to_string(), "1 pause");
}

/// Every model of the pages that says what it expects gets that, and says something of every property.
#[test]
#[ignore = "exhaustive"]
fn every_expectation_of_the_pages_is_met() {
    let mut variants = 0;
    for text in [samples(PAGE, "toml"), samples(YOUR_SYSTEM, "toml")].concat() {
        let file = ModelFile::parse("page.md", text);
        let file = file.unwrap_or_else(|mistakes| panic!("{}\n{text}", mistakes[0]));
        for variant in &file.variants {
            let model = file
                .model(Some(&variant.name), &[])
                .unwrap_or_else(|mistakes| panic!("{}", mistakes[0]));
            let outcome = fencepost_search::explore(
                &Fast::default(),
                &model,
                asked_of(&model),
                &Limits::default(),
            )
            .unwrap();
            for property in outcome.asked.iter() {
                let expected = variant
                    .expect
                    .get(&property)
                    .map(|it| it.verdict.word())
                    .or(variant
                        .expect_unknown
                        .contains(property)
                        .then_some("unknown"));
                assert_eq!(
                    Some(word(&outcome, &model, property)),
                    expected,
                    "{}, {}: {}",
                    file.name,
                    variant.name,
                    property.name()
                );
            }
            variants += 1;
        }
    }
    assert!(variants >= 8, "only {variants}");
}

/// The schedule that the page about a system of one's own shows, and where it begins to be possible.
#[test]
fn the_page_about_your_system_shows_what_is_printed() {
    let home = tempfile::tempdir().expect("a directory");
    let first = samples(YOUR_SYSTEM, "toml")[0];
    fs::write(home.path().join("agenda.toml"), first).expect("a file");
    let said = |arguments: &[&str]| {
        let mut command = crate::process::command(arguments);
        let output = command.current_dir(home.path()).output().expect("it runs");
        crate::process::stdout(&output)
    };
    let property = ["--property", "grant-overlap"];
    let check = ["check", "agenda.toml", "--set", "longest=6"];
    let found = said(&[&check[..], &property].concat());
    for line in samples(YOUR_SYSTEM, "text")[0].lines() {
        assert!(
            found.contains(line.trim_end()),
            "no line {line:?} in\n{found}"
        );
    }
    let sweep = ["sweep", "agenda.toml", "lifetime=3..10", "longest=1..8"];
    let found = said(&[&sweep[..], &property].concat());
    assert!(
        found.contains("exactly where lifetime <= longest"),
        "{found}"
    );
}

/// "Try what happens if only `write` compares tokens."
#[test]
fn a_fence_before_writes_alone_lets_an_update_be_lost() {
    let read =
        "operation read(token: counter)\n  if fenced\n    refuse if token < bar\n    bar = token\n";
    let second = whole("second");
    assert!(second.contains(read));
    let text = second.replace(read, "operation read(token: counter)\n");
    let (text, _) = text.split_once("[[variant]]").expect("variants");
    says(
        &model(text),
        &[
            (Property::StaleOverwrite, "proved"),
            (Property::LostUpdate, "violated"),
        ],
    );
}

#[test]
fn without_the_fence_the_second_model_is_the_first() {
    let file = ModelFile::parse("language.md", whole("second")).expect("no mistake");
    let set = [Override::parse("fenced=false").expect("a setting")];
    let unfenced = file.model(None, &set).expect("no mistake");
    says(&unfenced, &[(Property::LostUpdate, "violated")]);
}

/// The parts of models are parts: of a service, or of a client of the second model.
#[test]
#[ignore = "exhaustive"]
fn every_fragment_is_a_part_of_a_model() {
    let fragments = samples(PAGE, "fence");
    assert_eq!(fragments.len(), 2, "those of the page");
    for code in fragments {
        let text = if code.starts_with("# service") {
            format!(
                "name = \"part\"\nsummary = \"A part\"\n[service.lock]\ncode = '''\n{code}'''\n\
                 [client.worker]\ncopies = 2\ncode = '''\nloop\n  wait any\n  enter: want\n         \
                 send lock.enter\n  ping:  send lock.ping\n'''\n[adversary]\nlock.evict = 1\n"
            )
        } else {
            let second = whole("second").split("[[variant]]").next().expect("a text");
            let (before, after) = second
                .split_once("copies = 2\ncode = '''\n")
                .expect("a client");
            let (_, after) = after.split_once("'''").expect("its end");
            let before = before.replace(
                "[service.lock]\n",
                "[service.lock]\nservers = 5\nquorum = \"majority\"\n",
            );
            format!("{before}copies = 2\ncode = '''\n{code}'''{after}")
        };
        let outcome = explore(&model(&text));
        assert!(outcome.states > 1 && outcome.cut_off.is_none());
    }
}

/// "The exit code is 2", and what is shown stands below each model.
#[test]
fn every_mistake_is_shown_as_it_is_told() {
    let wrong = samples(PAGE, "toml wrong");
    assert_eq!(wrong.len(), 2, "those of the page");
    let directory = tempfile::tempdir().expect("a directory");
    for text in wrong {
        let (_, after) = text.split_once("name    = \"").expect("a name");
        let (name, _) = after.split_once('"').expect("its end");
        let file = format!("{name}.toml");
        fs::write(directory.path().join(&file), text).expect("it can be written");
        let output = crate::process::command(&["check", &file])
            .current_dir(directory.path())
            .output()
            .expect("the binary starts");
        assert_eq!(output.status.code(), Some(2), "{name}");
        // What shows only on the way is part of the report.
        let told = crate::process::stderr(&output) + &crate::process::stdout(&output);
        let shown = samples(PAGE, &format!("text {name}"));
        assert_eq!(vec![told.as_str().trim_end()], trimmed(&shown), "{name}");
    }
}

/// "`fencepost fmt` lays code out as it stands on this page", and `new` writes it like that.
#[test]
fn the_page_and_a_new_model_are_laid_out() {
    let directory = tempfile::tempdir().expect("a directory");
    let run = |arguments: &[&str]| {
        let mut command = crate::process::command(arguments);
        let output = command.current_dir(directory.path()).output();
        output.expect("the binary starts")
    };
    let models = [samples(PAGE, "toml"), samples(PAGE, "toml wrong")].concat();
    for (number, text) in models.iter().enumerate() {
        let file = directory.path().join(format!("{number}.toml"));
        fs::write(file, text).expect("it can be written");
    }
    assert_eq!(run(&["new", "my-lock"]).status.code(), Some(0));
    let output = run(&["fmt", "--check"]);
    assert_eq!(
        output.status.code(),
        Some(0),
        "{}",
        crate::process::stdout(&output)
    );
}

fn trimmed<'a>(texts: &[&'a str]) -> Vec<&'a str> {
    texts.iter().map(|text| text.trim_end()).collect()
}
