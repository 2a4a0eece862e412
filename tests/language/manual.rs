//! Checks the manual's samples, quoted output and links against the command.
//!
//! A `toml` block on any page is a complete model. Other TOML has a tag: `toml schedule`,
//! `toml application`, `toml variants` or `toml editor`. A `fence` block is a code fragment whose first line names the model that it belongs in.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::process::{command, outcome, with_file, words};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// The entries of a directory, sorted by path.
fn entries(directory: impl AsRef<Path>) -> Vec<PathBuf> {
    let entries = fs::read_dir(Path::new(ROOT).join(directory)).unwrap();
    let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths
}

/// The files in a directory and all its subdirectories.
fn descendants(directory: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for path in entries(directory) {
        if path.is_dir() {
            paths.extend(descendants(&path));
        } else {
            paths.push(path);
        }
    }
    paths
}

/// The paths and contents of the files with this extension.
fn files(paths: Vec<PathBuf>, extension: &str) -> Vec<(PathBuf, String)> {
    let files: Vec<_> = paths
        .into_iter()
        .filter(|path| path.extension().is_some_and(|it| it == extension))
        .map(|path| (path.clone(), fs::read_to_string(path).unwrap()))
        .collect();
    assert!(!files.is_empty(), "no .{extension} file");
    files
}

fn manual() -> Vec<(PathBuf, String)> {
    files(descendants(Path::new("docs")), "md")
}

fn pages() -> Vec<(PathBuf, String)> {
    let others = ["", ".github", "models"].map(|directory| files(entries(directory), "md"));
    [others.concat(), manual()].concat()
}

/// The manual's code blocks with this info string.
fn blocks(info: &str) -> Vec<String> {
    let mut blocks = Vec::new();
    for (_, page) in manual() {
        for rest in page.split(&format!("```{info}\n")).skip(1) {
            blocks.push(rest.split_once("```").unwrap().0.to_owned());
        }
    }
    assert!(!blocks.is_empty(), "no `{info}` block");
    blocks
}

fn models() -> Vec<String> {
    let examples = files(entries("docs/examples"), "toml")
        .into_iter()
        .map(|it| it.1);
    blocks("toml").into_iter().chain(examples).collect()
}

/// The first string in a sample, which is the model's name.
fn name(text: &str) -> &str {
    text.split('"').nth(1).unwrap()
}

/// The named sample, without its variants.
fn sample(wanted: &str) -> String {
    let text = models().into_iter().find(|it| name(it) == wanted);
    let text = text.unwrap_or_else(|| panic!("no sample named {wanted}"));
    text.split("[[variant]]").next().unwrap().to_owned()
}

fn replace(text: &str, old: &str, new: &str) -> String {
    assert!(text.contains(old), "no {old:?} in\n{text}");
    text.replacen(old, new, 1)
}

/// Saves `text` as the `.toml` file in `arguments`, runs the command, and returns its exit code and output.
fn run(text: &str, arguments: &str) -> (i32, String) {
    let arguments = words(arguments);
    let file = arguments.iter().find(|it| it.contains(".toml")).unwrap();
    outcome(&with_file(file, text, &arguments))
}

/// Asserts a property's verdict and returns its entry in the JSON report.
fn assert_verdict(text: &str, property: &str, verdict: &str) -> Value {
    let arguments = format!("check m.toml --format json --property {property}");
    let (_, printed) = run(text, &arguments);
    let mut report: Value = serde_json::from_str(&printed).expect(&printed);
    let entry = report["runs"][0]["properties"][0].take();
    assert_eq!(entry["verdict"], verdict, "{property} in\n{text}");
    entry
}

#[test]
fn one_pause_breaks_the_first_tutorial_model() {
    let first = sample("first");
    assert_verdict(&first, "grant-overlap", "proved");
    assert_verdict(&first, "double-grant", "proved");
    for property in ["belief-overlap", "stale-overwrite", "lost-update"] {
        let entry = assert_verdict(&first, property, "violated");
        assert_eq!(entry["counterexample"]["faults"], "1 pause");
    }
}

#[test]
fn the_tutorial_needs_tokens_on_reads_too() {
    let fenced = sample("second");
    assert_verdict(&fenced, "lost-update", "proved");
    let check = "  if fenced\n    refuse if token < seen\n    seen = token\n  read";
    let writes_only = replace(&fenced, check, "  read");
    assert_verdict(&writes_only, "stale-overwrite", "proved");
    assert_verdict(&writes_only, "lost-update", "violated");
}

#[test]
#[ignore = "slow"]
fn every_model_passes_its_check() {
    for text in models() {
        let (code, printed) = run(&text, "check m.toml");
        let is_broken_on_purpose = ["first", "commit-after-unlock", "job"]
            .iter()
            .any(|it| name(&text) == *it);
        assert_eq!(code, i32::from(is_broken_on_purpose), "{printed}");
    }
}

#[test]
fn samples_and_new_models_are_formatted() {
    let directory = tempfile::tempdir().unwrap();
    for (index, text) in models().iter().enumerate() {
        fs::write(directory.path().join(format!("{index}.toml")), text).unwrap();
    }
    for arguments in [["new", "my-lock"], ["fmt", "--check"]] {
        let output = command(&arguments)
            .current_dir(&directory)
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
    }
}

#[test]
#[ignore = "slow"]
fn agenda_prints_the_quoted_counterexample_and_boundary() {
    let agenda = sample("agenda");
    let (_, printed) = run(
        &agenda,
        "check m.toml --set longest=6 --property grant-overlap",
    );
    assert!(printed.contains(&blocks("text agenda")[0]), "{printed}");
    let sweep = "sweep m.toml lifetime=3..10 longest=1..8 --property grant-overlap";
    let (_, printed) = run(&agenda, sweep);
    assert!(
        printed.contains("exactly where lifetime <= longest"),
        "{printed}"
    );
}

#[test]
fn failover_takes_one_lease() {
    let failover = sample("failover");
    let (code, printed) = run(&failover, "check m.toml");
    assert_eq!(code, 0, "{printed}");
    assert_verdict(
        &replace(&failover, "limit = 4", "limit = 3"),
        "failover-time",
        "violated",
    );
}

/// Each command on the page ends in a comment: `passes`, or `violates` and the only violated property.
#[test]
#[ignore = "slow"]
fn recipes_pass_and_fail_as_stated() {
    let page = fs::read_to_string(Path::new(ROOT).join("docs/guides/recipes.md")).unwrap();
    let commands = page.lines().filter_map(|it| it.strip_prefix("fencepost "));
    let mut codes = Vec::new();
    for (arguments, claim) in commands.map(|it| it.split_once("# ").unwrap()) {
        let model = arguments.split([' ', '.']).nth(1).unwrap();
        let (code, printed) = run(&sample(model), arguments);
        if let Some(property) = claim.strip_prefix("violates ") {
            let headline = format!("FAILED (violated: {property})");
            assert!(printed.contains(&headline), "{printed}");
        }
        assert!(!printed.contains("vacuous"), "{printed}");
        assert_eq!(code, i32::from(claim != "passes"), "{printed}");
        codes.push(code);
    }
    assert_eq!(codes, [0, 1, 0, 1, 0, 1, 0, 0, 0, 1, 0, 1]);
}

#[test]
fn each_recipe_quotes_lines_of_its_model() {
    let page = fencepost_test_support::manual::page("docs/guides/recipes.md");
    let recipes = Vec::from_iter(page.split("From [`").skip(1));
    assert_eq!(recipes.len(), 6);
    for recipe in recipes {
        let model = sample(recipe.split('.').next().unwrap());
        let (_, quoted) = recipe.split_once("```text\n").unwrap();
        for line in quoted.split_once("```").unwrap().0.lines() {
            assert!(model.contains(line), "no {line:?} in\n{model}");
        }
    }
}

/// A model whose clients call each operation of this service in turn.
fn with_callers(service: &str) -> String {
    let operations = service
        .lines()
        .filter_map(|it| it.strip_prefix("operation "));
    let steps: Vec<_> = operations.map(|it| format!("  {it}: lock.{it}")).collect();
    format!(
        "name = 'fragment'\n[service.lock]\ncode = '''\n{service}'''\n\
         [client.worker]\ncopies = 2\ncode = '''\nloop\n  wait any\n{}\n'''\n",
        steps.join("\n")
    )
}

const LEASE: &str = "state\n  owner: grant\n\
                     operation acquire\n  refuse unless owner is nobody\n  owner = caller for 2\n";

#[test]
fn every_code_fragment_works_in_its_model() {
    for code in blocks("fence") {
        let text = match code.lines().next().unwrap() {
            "# service" if code.contains(": grant") => with_callers(&code),
            "# service" => with_callers(&format!("{code}{LEASE}")),
            "# agenda" => {
                let text = replace(
                    &sample("agenda"),
                    "longest  = 3",
                    "compare = true\nlongest = 6",
                );
                let finish = &text[text.find("operation finish").unwrap()..];
                replace(&text, finish.split_once("'''").unwrap().0, &code)
            }
            other => panic!("no model for the fragment {other:?}"),
        };
        assert_verdict(&text, "grant-overlap", "proved");
    }
}

#[test]
fn only_lasting_faults_starve_a_retrying_client() {
    let model = replace(
        &with_callers(LEASE),
        "lock.acquire",
        "want\n    retry lock.acquire",
    );
    for (faults, verdict) in [
        ("[network]\nloss = 'any'", "proved"),
        ("[network]\npartition = 1", "violated"),
        (
            "[network]\npartition = { times = 'any', length = 3 }",
            "proved within bounds",
        ),
        ("[adversary]\nlock.restart = 'any'", "proved"),
        ("[adversary]\nlock.crash = 1", "violated"),
    ] {
        assert_verdict(&format!("{model}{faults}"), "stuck-lock", verdict);
    }
}

#[test]
#[ignore = "slow"]
fn the_schedule_fails_only_without_fencing() {
    for text in blocks("toml schedule") {
        assert_eq!(run(&text, "run s.toml").0, 1);
        assert_eq!(run(&text, "run s.toml --fencing on").0, 0);
    }
}

#[test]
fn the_tutorial_quotes_the_application_file_of_the_example() {
    let file = include_str!("../../examples/applications/billing/plain.toml");
    let (_comment, keys) = file.split_once('\n').unwrap();
    assert!(blocks("toml application").iter().any(|it| it == keys));
}

/// The anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let title = heading.trim_start_matches(['#', ' ']).to_lowercase();
    let mut anchor = title.replace(' ', "-");
    anchor.retain(|it| it.is_alphanumeric() || "-_".contains(it));
    anchor
}

#[test]
fn relative_links_resolve() {
    for (page, text) in pages() {
        let links = text
            .split("](")
            .skip(1)
            .map(|it| it.split_once(')').unwrap().0);
        for link in links.filter(|it| !it.contains("://")) {
            let (file, section) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() {
                page.clone()
            } else {
                page.with_file_name(file)
            };
            assert!(target.exists(), "{}: {link}", page.display());
            if !section.is_empty() {
                let text = fs::read_to_string(target).unwrap();
                let mut headings = text.lines().filter(|it| it.starts_with('#'));
                assert!(
                    headings.any(|it| anchor(it) == section),
                    "{}: {link}",
                    page.display()
                );
            }
        }
    }
}

#[test]
fn the_site_and_the_index_have_every_page() {
    let docs = Path::new(ROOT).join("docs");
    let lists = ["SUMMARY.md", "README.md"].map(|it| fs::read_to_string(docs.join(it)).unwrap());
    for (page, _) in manual()
        .into_iter()
        .filter(|it| it.0.parent() != Some(&docs))
    {
        let path = page
            .strip_prefix(&docs)
            .unwrap()
            .to_string_lossy()
            .replace('\\', "/");
        assert!(
            lists.iter().all(|it| it.contains(&format!("]({path})"))),
            "{path}"
        );
    }
}

#[test]
#[ignore = "needs Python 3.15"]
fn the_table_of_libraries_shows_the_recorded_results() {
    let mut generator = std::process::Command::new("python3");
    generator.args(["examples/libraries/generate.py", "--print"]);
    let output = generator.env("PYTHONUTF8", "1").output().unwrap();
    assert_eq!(
        String::from_utf8_lossy(&output.stdout),
        std::fs::read_to_string("docs/results/libraries.md").unwrap(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}
