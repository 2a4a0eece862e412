//! Each line that a listing or a step cites is that line of a file or command output that the user can get.

use std::collections::HashMap;
use std::path::Path;

use fencepost_catalogue as catalogue;
use fencepost_loader::{Model, ModelFile, Override};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::CheckSet;
use fencepost_trace::Trace;
use fencepost_trace::code_listing::CodeListing;

use super::fixtures::path_of;
use crate::process::{directory_with, fencepost, run, shows, stdout, words};

/// The texts that have been opened, by the name under which they are cited.
#[derive(Default)]
struct Files(HashMap<String, String>);

impl Files {
    fn line(&mut self, file: &str, number: usize) -> &str {
        let open = || match file.strip_prefix("the output of `fencepost ") {
            Some(command) => {
                let arguments = words(command.trim_end_matches('`')).into_iter();
                let output = fencepost(&Vec::from_iter(arguments.map(|it| it.trim_matches('\''))));
                assert!(output.status.success(), "{file}");
                stdout(&output)
            }
            None => std::fs::read_to_string(file).expect(file),
        };
        let text = self.0.entry(file.to_string()).or_insert_with(open);
        text.lines().nth(number - 1).expect(file)
    }

    /// In a step's details, the lines of the library's `work-on-storage` have the number of its call.
    fn assert_has(&mut self, file: &str, number: usize, text: &str) {
        let found = self.line(file, number);
        if !found.contains("work-on-storage") {
            assert_eq!(words(found), words(text), "{file}:{number}");
        }
    }

    /// Checks the listing and the last step of an arbitrary path. Returns the files of the listing.
    fn check(&mut self, model: &Model) -> Vec<String> {
        let product = Product::new(&model.program, CheckSet::EMPTY);
        let trace = Trace::replay(&product, &path_of(&product, &[0; 4]), None).unwrap();
        let listing = CodeListing::of(&trace, None, &model.sources);
        for (index, block) in listing.blocks.iter().enumerate() {
            if block.file == "built in" {
                let mut callers = listing.blocks[index - 1].lines.iter();
                assert!(callers.any(|line| line.text.contains("work-on-storage")));
                assert!((1..).zip(&block.lines).all(|(at, line)| line.number == at));
                continue;
            }
            for line in block.lines.iter().filter(|line| !line.text.is_empty()) {
                self.assert_has(&block.file, line.number, &line.text);
            }
        }
        for position in 0..trace.steps.len() {
            for line in trace.details(position, &model.sources).lines {
                self.assert_has(&line.file, line.line, &line.text);
            }
        }
        listing.blocks.into_iter().map(|it| it.file).collect()
    }
}

#[test]
#[ignore = "slow"]
fn the_lines_of_the_catalogue_are_those_that_its_commands_print() {
    let mut files = Files::default();
    for (name, _) in crate::common::effort::sample(catalogue::entries()) {
        let file = catalogue::get(name).unwrap();
        for variant in &file.variants {
            let model = file.model(Some(&variant.name), &[]).unwrap();
            assert!(!files.check(&model).is_empty(), "{name}, {}", variant.name);
        }
    }
}

#[test]
fn the_procedures_of_a_storage_have_their_own_numbers() {
    let file = catalogue::get("redis-single").unwrap();
    for storage in ["sql", "api"] {
        let model = file.model(None, &[Override::new("resource.storage", storage)]);
        let files = Files::default().check(&model.unwrap());
        let built_in = files.iter().filter(|file| *file == "built in");
        assert_eq!(built_in.count(), 1, "{files:?}");
    }
}

/// With `fencing = "on"`, the printed expansion has an additional line for `require`.
#[test]
fn the_lines_of_a_short_form_are_those_of_its_expansion() {
    let guide = catalogue::get("study-guide").unwrap();
    for fencing in ["off", "on", "ask"] {
        let setting = format!("resource.fencing={fencing}");
        let model = guide.model(None, &[Override::parse(&setting).unwrap()]);
        let expected =
            format!("the output of `fencepost models study-guide --expanded --set '{setting}'`");
        assert_eq!(Files::default().check(&model.unwrap()), [&*expected; 3]);
    }
}

const SPLIT: &str = "format = 9\nname = \"split\"\n\
                     [service.lock]\nuse = \"library/lock\"\nttl = 3\n\
                     [client.worker]\ncopies = 2\nfile = \"worker.lock\"\n";
const WORKER: &str = "# Never lets go.\ntake: want\n      retry lock.acquire\n      hold\n\
                      wait any indefinitely\n";

#[test]
fn library_code_and_separate_files_have_their_own_lines() {
    let directory = directory_with(&[("split.toml", SPLIT), ("worker.lock", WORKER)]);
    let path = |name| directory.path().join(name).display().to_string();
    let model = ModelFile::read(Path::new(&path("split.toml"))).unwrap();
    let library = "the output of `fencepost models library/lock`";
    assert_eq!(
        Files::default().check(&model.model(None, &[]).unwrap()),
        [library, &path("worker.lock")]
    );
    let report = fencepost(&["check", &path("split.toml"), "--verbose"]);
    let own = format!("indefinitely at line 5 of {}", path("worker.lock"));
    let named = format!("models/library/lock.lock (built in) is {library}.");
    shows(&report, 1, &[&named, &own]);
}

#[test]
fn verbose_says_where_the_lines_of_a_short_form_are() {
    shows(
        &run("check --fencing off --property lost-update --verbose"),
        1,
        &[
            "Line numbers refer to the output of `fencepost models study-guide --expanded --set 'resource.fencing=off'`.",
            "line 85: write: store.write(token)",
            "changes: store.value: '' → 'A'",
        ],
    );
}
