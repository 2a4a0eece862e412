//! The formatter preserves meaning and is idempotent.

mod random;

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};

use fencepost_language::{format, parse};
use fencepost_loader::formatted::{self, Formatted};
use proptest::prelude::*;

use crate::common::effort::cases;
use crate::process::{command, fencepost, stderr, stdout};
use random::Style;

/// Formats code, and checks that this keeps its syntax tree and comments and is idempotent.
fn format_and_check(code: &str) -> String {
    let once = format(code).unwrap_or_else(|errors| panic!("{errors:?}\n{code}"));
    assert_eq!(
        tree(&once),
        tree(code),
        "different tree:\n{code}\n---\n{once}"
    );
    assert_eq!(
        comments(&once),
        comments(code),
        "different comments:\n{code}\n---\n{once}"
    );
    let twice = format(&once).unwrap();
    assert!(twice == once, "not idempotent:\n{once}\n---\n{twice}");
    once
}

/// The syntax tree without spans.
fn tree(code: &str) -> String {
    let (tree, errors) = parse(code);
    assert_eq!(errors, [], "{code}");
    let tree = format!("{tree:?}");
    let mut parts = tree.split("span: ");
    let mut bare = parts.next().unwrap_or_default().to_string();
    for part in parts {
        bare += part.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    }
    bare
}

fn comments(code: &str) -> Vec<&str> {
    let comments = code.lines().filter_map(|line| line.split_once('#'));
    comments.map(|(_, comment)| comment.trim_end()).collect()
}

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

/// Every model file and every library component, from disk.
#[test]
fn the_catalogue_and_library_are_formatted() {
    let mut files = formatted::files(&in_repository("models")).unwrap();
    files.extend(formatted::files(&in_repository("models/library")).unwrap());
    assert!(files.len() > 20, "only {} files", files.len());
    assert!(files.contains(&in_repository("models/library/steps.lock")));
    assert!(files.contains(&in_repository("models/study/seeded-faults.toml")));
    for file in files {
        let formatted = Formatted::read(&file).unwrap();
        assert_eq!(formatted.difference(), None, "{}", file.display());
    }
}

#[test]
#[ignore = "slow"]
fn formatting_preserves_the_syntax_tree_of_all_repository_code() {
    let mut codes = 0;
    for file in formatted::files(&in_repository("models"))
        .unwrap()
        .into_iter()
        .chain(whole_files())
    {
        let text = fs::read_to_string(&file).unwrap();
        for code in codes_of(&file, &text) {
            format_and_check(code);
            codes += 1;
        }
    }
    assert!(codes > 60, "only {codes} texts");
}

/// Sample files that together use the whole syntax, including the resolver's test models.
fn whole_files() -> Vec<PathBuf> {
    let directories = [
        "tests/language/fmt",
        "crates/model-checker/language/src/resolve/tests",
    ];
    let files = directories.map(|path| formatted::files(&in_repository(path)).unwrap());
    files.concat()
}

/// The code texts of a file.
fn codes_of<'a>(file: &Path, text: &'a str) -> Vec<&'a str> {
    if file
        .extension()
        .is_some_and(|extension| extension == "lock")
    {
        return vec![text];
    }
    let begins = text.split("code = '''\n").skip(1);
    begins
        .map(|code| code.split("'''").next().unwrap())
        .collect()
}

/// The TOML around the code is unchanged.
#[test]
fn formatting_sample_files_changes_only_the_lines_in_the_snapshot() {
    let mut report = String::new();
    for file in whole_files() {
        let formatted = Formatted::read(&file).unwrap();
        let before = formatted.before.lines();
        let lines: Vec<_> = before.zip(formatted.after.lines()).collect();
        assert_eq!(lines.len(), formatted.after.lines().count());
        report += &format!("{}\n", file.file_name().unwrap().display());
        for (before, after) in lines.into_iter().filter(|(before, after)| before != after) {
            report += &format!("- {before}\n+ {after}\n");
        }
    }
    insta::assert_snapshot!("sample_files", report);
}

proptest! {
    #![proptest_config(cases(16, 256))]

    #[test]
    #[ignore = "slow"]
    fn formatting_preserves_the_syntax_tree_of_random_programs(program: u64, style: u64) {
        format_and_check(&random::text(program, style, Style::Any));
    }

    #[test]
    #[ignore = "slow"]
    fn the_output_does_not_depend_on_input_spacing(program: u64, one: u64, other: u64) {
        let one = format_and_check(&random::text(program, one, Style::PlainColons));
        let other = format_and_check(&random::text(program, other, Style::PlainColons));
        prop_assert!(one == other, "{one}\n---\n{other}");
    }

    #[test]
    fn formatting_preserves_the_syntax_tree_of_expanded_short_forms(model in crate::common::any_model()) {
        for source in model.sources.iter() {
            format_and_check(source.code());
        }
    }

    #[test]
    #[ignore = "slow"]
    fn code_with_a_deletion_is_rejected_or_keeps_its_syntax_tree(program: u64, style: u64, cut: usize, length in 0..9_usize) {
        let mut text = random::text(program, style, Style::Any);
        let from = cut % text.len();
        let to = (from + length).min(text.len());
        text.replace_range(from..to, "");
        if parse(&text).1.is_empty() {
            format_and_check(&text);
        } else {
            prop_assert!(format(&text).is_err());
        }
    }
}

const MESSY: &str = "name = \"messy\"   # as it is

[client.a]
code = '''
loop   # for ever
    wait    any
'''
";

const NEAT: &str = "name = \"messy\"   # as it is

[client.a]
code = '''
loop                             # for ever
  wait any
'''
";

const BROKEN: &str = "[client.a]\ncode = '''\nloop\n  wait any any\n'''\n";

/// A directory of files.
fn directory(files: &[(&str, &str)]) -> tempfile::TempDir {
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let path = directory.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    directory
}

/// The program, run in this directory.
fn run_in(directory: &tempfile::TempDir, arguments: &[&str]) -> Output {
    command(arguments)
        .current_dir(directory)
        .output()
        .expect("the binary starts")
}

fn with_input(arguments: &[&str], input: &str) -> Output {
    let mut child = command(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary starts");
    child
        .stdin
        .take()
        .unwrap()
        .write_all(input.as_bytes())
        .unwrap();
    child.wait_with_output().unwrap()
}

#[test]
fn fmt_rewrites_a_file_once() {
    let directory = directory(&[("messy.toml", MESSY), ("neat.toml", NEAT)]);
    let output = run_in(&directory, &["fmt", "messy.toml", "neat.toml"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert_eq!(stdout(&output), "messy.toml was reformatted\n");
    let text = fs::read_to_string(directory.path().join("messy.toml")).unwrap();
    assert_eq!(text, NEAT);
    let output = run_in(&directory, &["fmt", "--check"]);
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(stdout(&output), "");
}

#[test]
fn check_prints_a_diff_and_writes_nothing() {
    let directory = directory(&[
        ("messy.toml", MESSY),
        ("neat.toml", NEAT),
        ("below/x.lock", "loop\n  wait any  \n"),
    ]);
    let output = run_in(&directory, &["fmt", "--check", "."]);
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
    assert_eq!(
        stdout(&output),
        "\
below/x.lock:2 would change
  -   wait any··
  +   wait any
messy.toml:5 would change
  - loop   # for ever
  + loop                             # for ever
"
    );
    let text = fs::read_to_string(directory.path().join("messy.toml")).unwrap();
    assert_eq!(text, MESSY);
}

#[test]
fn only_model_and_code_files_in_a_directory_are_formatted() {
    let foreign = "[[package]]\nname   = 'x'\nversion = [\n";
    let untouched = [
        ("Cargo.lock", foreign),
        ("broken.toml", "[package\n"),
        ("package.toml", "[package]\nname   = 'x'\n"),
        ("short.toml", "[lock]\nttl   = 3\n"),
        ("notes.txt", "loop\n      wait any\n"),
        (".hidden/messy.toml", MESSY),
    ];
    let directory = directory(&untouched);
    fs::create_dir_all(directory.path().join("deep/down")).unwrap();
    fs::write(directory.path().join("deep/down/messy.toml"), MESSY).unwrap();
    let output = run_in(&directory, &["fmt"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let shown = stdout(&output).replace('\\', "/");
    assert_eq!(shown, "deep/down/messy.toml was reformatted\n");
    for (name, text) in untouched {
        let now = fs::read_to_string(directory.path().join(name)).unwrap();
        assert_eq!(now, text, "{name}");
    }
}

#[test]
fn a_syntax_error_is_located_and_its_file_is_unchanged() {
    let directory = directory(&[("broken.toml", BROKEN), ("messy.toml", MESSY)]);
    for arguments in [&["fmt", "--check"][..], &["fmt"]] {
        let output = run_in(&directory, arguments);
        assert_eq!(output.status.code(), Some(2));
        let message = stderr(&output);
        assert!(
            message.starts_with("error: `any` is a reserved word"),
            "{message}"
        );
        assert!(message.contains("broken.toml:4:12"), "{message}");
        // The other file is still reported or rewritten.
        assert!(
            stdout(&output).starts_with("messy.toml"),
            "{}",
            stdout(&output)
        );
    }
    let text = |name| fs::read_to_string(directory.path().join(name)).unwrap();
    assert_eq!(text("broken.toml"), BROKEN);
    assert_eq!(text("messy.toml"), NEAT);
}

#[test]
fn missing_or_conflicting_inputs_are_errors() {
    let directory = directory(&[("notes.txt", "nothing")]);
    let cases: [(&[&str], &str); 3] = [
        (&["fmt", "nowhere"], "there is no such file or directory"),
        (
            &["fmt", "."],
            "the directory does not contain any code to format",
        ),
        (
            &["fmt", "-", "notes.txt"],
            "cannot be combined with other paths",
        ),
    ];
    for (arguments, message) in cases {
        let output = run_in(&directory, arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(stderr(&output).contains(message), "{}", stderr(&output));
        assert_eq!(stdout(&output), "");
    }
}

#[test]
fn a_dash_formats_standard_input_to_standard_output() {
    for (input, expected) in [
        (MESSY, NEAT),
        (NEAT, NEAT),
        ("loop\n    wait   any", "loop\n  wait any\n"),
        ("", ""),
    ] {
        let output = with_input(&["fmt", "-"], input);
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        assert_eq!(stdout(&output), expected);
        let check = with_input(&["fmt", "-", "--check"], input);
        assert_eq!(check.status.code(), Some(i32::from(input != expected)));
        let report = stdout(&check);
        assert_eq!(
            report.starts_with("standard input:"),
            input != expected,
            "{report}"
        );
    }
    let output = with_input(&["fmt", "-"], "loop\n  wait any any\n");
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(stdout(&output), "");
    assert!(
        stderr(&output).contains("standard input:2:12"),
        "{}",
        stderr(&output)
    );
}

#[test]
#[cfg(unix)]
fn formatting_keeps_a_symbolic_link() {
    let directory = directory(&[("real/messy.toml", MESSY)]);
    let link = directory.path().join("link.toml");
    std::os::unix::fs::symlink("real/messy.toml", &link).unwrap();
    let output = run_in(&directory, &["fmt", "link.toml"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(fs::symlink_metadata(&link).unwrap().is_symlink());
    assert_eq!(fs::read_to_string(&link).unwrap(), NEAT);
}

#[test]
fn the_help_lists_examples_and_exit_codes() {
    let output = fencepost(&["fmt", "--help"]);
    assert_eq!(output.status.code(), Some(0));
    let help = stdout(&output);
    assert!(help.contains("Examples:\n  fencepost fmt "), "{help}");
    assert!(help.contains("Exit codes:\n  0 "), "{help}");
}
