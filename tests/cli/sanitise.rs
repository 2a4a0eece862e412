//! Text from files, options and environment variables cannot inject terminal or CI commands in any output format.

use std::fmt::Write as _;
use std::path::Path;
use std::process::{Command, Output};

use proptest::prelude::*;
use proptest::test_runner::Config;

use crate::common::effort::cases;

/// Fragments of hostile text: CI command prefixes and terminal control sequences.
const PIECES: [&str; 14] = [
    "::error::",
    "::stop-commands::zz",
    "##[error]",
    "##vso[task.complete]",
    "\u{1b}[2J",
    "\u{1b}[31m",
    "\u{1b}]0;x\u{7}",
    "\u{9b}2J",
    "\u{202e}",
    "\r",
    "\n",
    " ",
    "a text that is long enough to be wrapped, and then some more of it",
    "%0A",
];

fn hostile() -> impl Strategy<Value = String> {
    let pieces = prop::collection::vec(prop::sample::select(&PIECES[..]), 1..8);
    pieces.prop_map(|pieces| format!("x{}", pieces.concat()))
}

/// The text as a TOML string literal.
fn toml(text: &str) -> String {
    let mut quoted = String::from("\"");
    for c in text.chars() {
        let _ = write!(quoted, "\\U{:08X}", u32::from(c));
    }
    quoted + "\""
}

/// Writes a model with an unmet expectation, a schedule, a host list and an invalid file, all
/// containing the text.
fn write(directory: &Path, text: &str) {
    let with_text = toml(text);
    let model = format!(
        "name = \"x\"\nsummary = {with_text}\nsource = {with_text}\n[lock]\nservers = 1\nttl = 2\ntoken = \"counter\"\n\
         [[client]]\nname = \"A\"\nprogram = [\"acquire\", \"read\", \"write\", \"release\"]\nrounds = 1\n\
         [[client]]\nname = \"B\"\nprogram = [\"acquire\", \"read\", \"write\", \"release\"]\nrounds = 1\n\
         [resource]\nfencing = \"off\"\n[adversary]\npauses = \"any\"\n\
         [[variant]]\nname = \"v\"\nsummary = {with_text}\nexpect = {{ lost-update = \"proved within bounds\" }}\n"
    );
    std::fs::write(directory.join("model.toml"), model).unwrap();
    let schedule = format!(
        "summary = {with_text}\nsource = {with_text}\nmodel = \"study-guide\"\nfirst = [\"A\", \"B\"]\n\
         [[client]]\nname = \"A\"\narrives = 0\n[[client]]\nname = \"B\"\narrives = 3\n"
    );
    std::fs::write(directory.join("schedule.toml"), schedule).unwrap();
    std::fs::write(directory.join("hosts"), text).unwrap();
    std::fs::write(
        directory.join("wrong.toml"),
        format!("{with_text} = {with_text}\n"),
    )
    .unwrap();
}

/// Every command line that echoes the text.
fn commands(text: &str) -> Vec<Vec<String>> {
    let check = "check model.toml";
    let fixed = [
        check.to_string(),
        format!("{check} --format human --format github"),
        format!("{check} --format json"),
        format!("{check} --format junit"),
        format!("{check} --variant v --property lost-update --trace-format mermaid"),
        format!("{check} --variant v --property lost-update --trace-format itf"),
        format!("{check} --variant v --property lost-update --trace-format svg"),
        "run schedule.toml".to_string(),
        "check wrong.toml".to_string(),
        "run wrong.toml".to_string(),
        "fmt --check wrong.toml".to_string(),
        "check --hosts hosts --process 0".to_string(),
        "export model.toml --format promela".to_string(),
        "models model.toml --expanded".to_string(),
    ];
    let words = |line: &String| line.split(' ').map(String::from).collect::<Vec<_>>();
    let with_text = [
        "",
        "check",
        "run",
        "fmt",
        "export --format promela",
        "study",
        "man",
        "new",
        "models",
        "sweep ttl=1..2",
        "sweep",
        "check --variant",
        "check --set",
        "check --property",
        "check --format",
        "check --format json --out",
        "check model.toml --report",
        "check --trace-out",
        "check --hosts",
        "sweep ttl=1..2 --formula",
        "sweep ttl=1..2 --svg",
        "explore --addr",
    ];
    let with_text = with_text.iter().map(|line| {
        let line = line.split(' ').filter(|word| !word.is_empty());
        let text = text.to_string() + "/y";
        line.map(String::from).chain([text]).collect()
    });
    fixed.iter().map(words).chain(with_text).collect()
}

fn run(directory: &Path, arguments: &[String], text: &str, color: bool) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_fencepost"));
    command.current_dir(directory).args(arguments);
    for variable in [
        "CARGO_MANIFEST_DIR",
        "TERM",
        "COLUMNS",
        "LANG",
        "RUST_BACKTRACE",
        "TMPDIR",
    ] {
        command.env(variable, text);
    }
    command.env_remove("NO_COLOR");
    command.env("CLICOLOR_FORCE", if color { "1" } else { "" });
    command.output().unwrap()
}

/// The text without the codes that colour it.
fn without_colour(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let mut plain = parts.next().unwrap_or_default().to_string();
    for part in parts {
        let code = part.find(|c: char| !c.is_ascii_digit() && c != ';');
        match code {
            Some(end) if part[end..].starts_with('m') => plain += &part[end + 1..],
            _ => plain = plain + "\u{1b}[" + part,
        }
    }
    plain
}

/// The first control character or CI command in the output, if any.
fn injection(text: &str) -> Option<String> {
    let bad = |c: &char| !matches!(c, '\n' | '\t') && (c.is_control() || *c == '\u{202e}');
    // CRLF line endings are allowed.
    if let Some(c) = text.replace("\r\n", "\n").chars().find(bad) {
        return Some(format!("{c:?}"));
    }
    let is_command = |line: &&str| {
        let line = line.trim_start();
        let ours = fencepost_output::sanitise::ANNOTATIONS
            .iter()
            .any(|it| line.starts_with(it));
        line.starts_with("::") && !ours && !line.starts_with(":: ")
            || line.contains("##[")
            || line.contains("##vso[")
    };
    text.lines().find(is_command).map(String::from)
}

proptest! {
    #![proptest_config(Config { max_shrink_iters: 20, ..cases(1, 3) })]

    #[test]
    #[ignore = "slow"]
    fn user_text_cannot_inject_terminal_or_ci_commands(text in hostile(), color: bool) {
        let home = tempfile::tempdir().unwrap();
        write(home.path(), &text);
        for arguments in commands(&text) {
            let output = run(home.path(), &arguments, &text, color);
            for stream in [&output.stdout, &output.stderr] {
                let shown = String::from_utf8(stream.clone()).unwrap();
                let shown = if color { without_colour(&shown) } else { shown };
                prop_assert_eq!(injection(&shown), None, "{:?}:\n{}", arguments, shown);
            }
        }
    }
}

#[test]
fn line_wrapping_cannot_start_a_ci_command() {
    let home = tempfile::tempdir().unwrap();
    let text = &format!("{} ::stop-commands::zz", ["word"; 18].join(" "));
    write(home.path(), text);
    let arguments = [
        "check",
        "model.toml",
        "--format",
        "human",
        "--format",
        "github",
    ];
    let output = run(home.path(), &arguments.map(String::from), text, false);
    let shown = String::from_utf8(output.stdout).unwrap();
    assert!(shown.contains("\u{fffd}:stop-commands::zz"), "{shown}");
    assert!(shown.contains("\n::error file=model.toml,"), "{shown}");
}

#[test]
#[ignore = "slow"]
fn sanitising_leaves_generated_output_unchanged() {
    let home = tempfile::tempdir().unwrap();
    let trace = "check --fencing off --property lost-update --trace-format";
    let shells = ["bash", "elvish", "fish", "powershell", "zsh"];
    let shells = shells.map(|shell| format!("completions {shell}"));
    let formats = ["timeline", "svg", "html", "mermaid", "itf", "json"];
    let formats = formats.map(|format_name| format!("{trace} {format_name}"));
    let others = [
        "man",
        "man check",
        "schema",
        "models",
        "models study-guide",
        "models study-guide --expanded",
        "models --format markdown",
        "export --fencing off --format promela",
        "sweep ttl=1..2 --svg -",
    ];
    for line in shells
        .iter()
        .chain(&formats)
        .map(String::as_str)
        .chain(others)
    {
        let arguments: Vec<_> = line.split(' ').map(String::from).collect();
        let output = run(home.path(), &arguments, "x", false);
        let shown = String::from_utf8(output.stdout).unwrap();
        assert!(
            !shown.is_empty(),
            "{line}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        assert!(!shown.contains('\u{fffd}'), "{line}: {shown}");
    }
}
