//! JUnit reports and GitHub annotations, including several formats in one command and output to files.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use tempfile::TempDir;

/// A model with one unmet expectation, one violation without an expectation, and with text that attempts injection.
const HOSTILE: &str = r#"# A model
name    = "hostile"
summary = "]]></failure><script>alert(1)</script> & \"quoted\" %0A::error::x \u001b[2J \u202e \uffff"
source  = "a test"

[lock]
servers = 1
ttl     = 2
token   = "counter"

[[client]]
name    = "A"
program = ["acquire", "read", "write", "release"]
rounds  = 1

[[client]]
name    = "B"
program = ["acquire", "read", "write", "release"]
rounds  = 1

[resource]
fencing = "off"

[adversary]
pauses = { count = 1, length = 5 }

[[variant]]
name    = "unfenced"
summary = "]]> %0A \u001b[2J"
[variant.expect]
grant-overlap   = "proved within bounds"
double-grant    = "proved within bounds"
token-order     = "proved within bounds"
stale-overwrite = "proved within bounds"
unlocked-write  = "reached"
stuck-lock      = "proved within bounds"
belief-overlap     = "violated"
belief-without-end = "proved within bounds"
work-done          = "proved within bounds"
"#;

/// A directory with the model in it, from which commands are run.
struct Workspace(TempDir);

impl Workspace {
    fn new() -> Workspace {
        let workspace = tempfile::tempdir().unwrap();
        fs::write(workspace.path().join("hostile.toml"), HOSTILE).unwrap();
        Workspace(workspace)
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn run(&self, arguments: &[&str]) -> Output {
        Command::new(env!("CARGO_BIN_EXE_fencepost"))
            .args(arguments)
            .current_dir(self.path())
            .env_remove("CARGO_MANIFEST_DIR")
            .env("NO_COLOR", "1")
            .output()
            .unwrap()
    }

    fn stdout(&self, arguments: &[&str]) -> String {
        String::from_utf8(self.run(arguments).stdout).unwrap()
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.path().join(file)).unwrap()
    }

    fn files(&self) -> Vec<String> {
        let names = fs::read_dir(self.path()).unwrap();
        let mut names: Vec<_> = names
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        names.sort();
        names
    }
}

/// The text with every time replaced.
fn without_times(xml: &str) -> String {
    let mut parts = xml.split(" time=\"");
    let mut text = parts.next().unwrap().to_string();
    for part in parts {
        let (_, rest) = part.split_once('"').unwrap();
        text.push_str(" time=\"TIME\"");
        text.push_str(rest);
    }
    text
}

macro_rules! snapshot {
    ($($argument:expr),* $(,)?) => {
        insta::with_settings!({ omit_expression => true }, {
            insta::assert_snapshot!($($argument),*);
        })
    };
}

#[test]
fn junit_has_a_suite_per_model_and_a_case_per_property() {
    let workspace = Workspace::new();
    let xml = workspace.stdout(&["check", "hostile.toml", "no-expiry", "--format", "junit"]);
    let document = roxmltree::Document::parse(&xml).unwrap();
    let with_tag = |tag: &str| {
        let nodes = document.descendants();
        let named = nodes.filter(|node| node.has_tag_name(tag));
        named.collect::<Vec<_>>()
    };
    let suites: Vec<_> = with_tag("testsuite")
        .iter()
        .map(|suite| suite.attribute("name").unwrap().to_string())
        .collect();
    assert_eq!(suites, ["hostile", "no-expiry"]);
    let failed: Vec<_> = with_tag("failure")
        .iter()
        .map(|failure| {
            let case = failure.parent().unwrap();
            let text = failure.text().unwrap();
            assert!(text.contains("hostile.toml"), "{text}");
            (
                case.attribute("classname").unwrap().to_string(),
                case.attribute("name").unwrap().to_string(),
            )
        })
        .collect();
    let of_hostile = |name: &str| ("hostile.unfenced".to_string(), name.to_string());
    assert_eq!(
        failed,
        [of_hostile("stale-overwrite"), of_hostile("lost-update")]
    );
    assert!(xml.contains("time=\""));
}

#[test]
fn junit_matches_its_snapshot() {
    let workspace = Workspace::new();
    let xml = workspace.stdout(&["check", "hostile.toml", "--format", "junit"]);
    snapshot!(without_times(&xml));
}

#[test]
fn unknown_is_an_error_in_junit_and_a_warning_on_github() {
    let workspace = Workspace::new();
    let check = ["check", "hostile.toml", "--max-states", "5"];
    let xml = workspace.stdout(&[&check[..], &["--format", "junit"]].concat());
    assert!(
        xml.contains("the limit of 5 states stopped the search"),
        "{xml}"
    );
    assert!(xml.contains("<error "), "{xml}");
    let lines = workspace.stdout(&[&check[..], &["--format", "github"]].concat());
    assert!(
        lines.lines().all(|line| line.starts_with("::warning ")),
        "{lines}"
    );
    // The file has no expectation for `lost-update`. That is not reported while the verdict is
    // unknown.
    let output = workspace.run(&check);
    assert_eq!(output.status.code(), Some(3));
    let text = String::from_utf8(output.stdout).unwrap();
    for report in [xml, lines, text] {
        assert!(report.contains("lost-update"), "{report}");
        assert!(!report.contains("`expect`"), "{report}");
    }
}

/// The line of the expectation that was not met, and the line of the variant that expects nothing.
#[test]
fn annotations_point_at_the_line() {
    let workspace = Workspace::new();
    let lines = workspace.stdout(&["check", "hostile.toml", "--format", "github"]);
    let line_of = |text: &str| {
        HOSTILE
            .lines()
            .position(|line| line.starts_with(text))
            .unwrap()
            + 1
    };
    let unmet = format!("file=hostile.toml,line={},", line_of("stale-overwrite"));
    let missing = format!("file=hostile.toml,line={},", line_of("[[variant]]"));
    let found: Vec<_> = lines.lines().collect();
    assert_eq!(found.len(), 2, "{lines}");
    assert!(
        found[0].starts_with("::error ") && found[0].contains(&unmet),
        "{lines}"
    );
    assert!(
        found[1].starts_with("::error ") && found[1].contains(&missing),
        "{lines}"
    );
    snapshot!(lines);
}

#[test]
fn a_passing_model_has_no_annotations() {
    let workspace = Workspace::new();
    let output = workspace.run(&["check", "no-expiry", "--format", "github"]);
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(String::from_utf8(output.stdout).unwrap(), "");
}

#[test]
fn an_annotation_of_a_built_in_model_names_no_file() {
    let lines = Workspace::new().stdout(&["check", "--fencing", "off", "--format", "github"]);
    assert!(lines.starts_with("::error title=study-guide"), "{lines}");
}

#[cfg(unix)] // Windows allows no colon in a name.
#[test]
fn file_names_are_escaped_in_annotations() {
    let workspace = Workspace::new();
    // On macOS, the temporary directory is behind a symbolic link.
    let directory = workspace.path().canonicalize().unwrap();
    let file = directory.join("a,b:100%.toml");
    fs::write(&file, HOSTILE).unwrap();
    let lines = workspace.stdout(&["check", file.to_str().unwrap(), "--format", "github"]);
    // The path is absolute and is shown as seen from the working directory.
    assert!(lines.contains("file=a%2Cb%3A100%25.toml,line="), "{lines}");
}

#[cfg(unix)]
#[test]
fn file_names_are_escaped_in_junit() {
    let workspace = Workspace::new();
    let name = "]]><failure>&amp;\"\u{1b}[2J.toml";
    fs::write(workspace.path().join(name), HOSTILE).unwrap();
    let xml = workspace.stdout(&["check", name, "--format", "junit"]);
    let document = roxmltree::Document::parse(&xml).unwrap();
    let nodes = document.descendants();
    let failures = nodes.filter(|node| node.has_tag_name("failure"));
    let texts: Vec<_> = failures.map(|node| node.text().unwrap()).collect();
    assert_eq!(texts.len(), 2, "{xml}");
    let shown = "]]><failure>&amp;\"\u{fffd}[2J.toml:34\n";
    assert!(texts[0].starts_with(shown), "{}", texts[0]);
}

/// Neither a report nor the terminal gets a control character from a model file, and no markup.
#[test]
fn hostile_text_is_sanitised_in_every_format() {
    let workspace = Workspace::new();
    for format in ["human", "junit", "github", "json"] {
        let text = workspace.stdout(&["check", "hostile.toml", "--format", format]);
        let harmful = |c: &char| *c != '\n' && (c.is_control() || matches!(c, '\u{202e}'));
        if format != "json" {
            assert_eq!(text.chars().find(harmful), None, "{format}: {text}");
        }
        assert!(!text.contains("\u{1b}"), "{format}: {text}");
        if format == "github" {
            assert!(
                text.lines().all(|line| line.starts_with("::error file=")),
                "{text}"
            );
        }
    }
}

#[test]
fn one_check_writes_several_reports() {
    let workspace = Workspace::new();
    let output = workspace.run(&[
        "check",
        "hostile.toml",
        "--format",
        "human",
        "--format",
        "github",
        "--format",
        "junit",
        "--out",
        "junit.xml",
        "--format",
        "json",
        "--out",
        "report.json",
        "--format",
        "human",
        "--out",
        "report.txt",
    ]);
    let screen = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert!(
        screen.contains("NOT AS EXPECTED") && screen.contains("\n::error "),
        "{screen}"
    );
    let (human, _) = screen.split_once("::error ").unwrap();
    let size = |text: &str| text.lines().count();
    // The file ends with an empty line and the checksum.
    assert_eq!(size(&workspace.read("report.txt")), size(human) + 2);
    assert!(workspace.read("junit.xml").starts_with("<?xml"));
    let json: serde_json::Value = serde_json::from_str(&workspace.read("report.json")).unwrap();
    assert_eq!(json["exit_code"], 1);
    assert_eq!(
        workspace.files(),
        ["hostile.toml", "junit.xml", "report.json", "report.txt"],
        "nothing else is left"
    );
}

#[test]
fn an_output_file_is_fully_replaced_and_has_default_permissions() {
    let workspace = Workspace::new();
    fs::write(workspace.path().join("junit.xml"), "x".repeat(1_000_000)).unwrap();
    workspace.run(&[
        "check",
        "no-expiry",
        "--format",
        "junit",
        "--out",
        "junit.xml",
    ]);
    assert!(workspace.read("junit.xml").ends_with("</testsuites>\n"));
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        let of = |file| {
            fs::metadata(workspace.path().join(file))
                .unwrap()
                .permissions()
                .mode()
        };
        assert_eq!(
            of("junit.xml"),
            of("hostile.toml"),
            "readable like any other"
        );
    }
}

/// No verdict is printed and no file is written.
#[test]
fn an_unwritable_output_fails_before_the_search() {
    let workspace = Workspace::new();
    fs::create_dir(workspace.path().join("taken")).unwrap();
    for file in ["taken", "hostile.toml/x.xml"] {
        let output = workspace.run(&[
            "check",
            "hostile.toml",
            "--format",
            "human",
            "--format",
            "json",
            "--out",
            "first.json",
            "--format",
            "junit",
            "--out",
            file,
        ]);
        let message = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(2), "{message}");
        assert!(
            message.starts_with(&format!("error: cannot write {file}")),
            "{message}"
        );
        assert!(output.stdout.is_empty());
        assert_eq!(workspace.files(), ["hostile.toml", "taken"]);
    }
}

#[test]
fn conflicting_formats_are_errors() {
    let cases: [(&[&str], &str); 6] = [
        (
            &["--format", "json", "--format", "human"],
            "cannot share standard output",
        ),
        (
            &["--format", "junit", "--format", "github"],
            "cannot share standard output",
        ),
        (
            &["--out", "x.xml", "--format", "junit"],
            "no --format before it",
        ),
        (
            &["--format", "junit", "--out", "a", "--out", "b"],
            "has two files, a and b",
        ),
        (
            &[
                "--format", "junit", "--out", "a", "--format", "json", "--out", "a",
            ],
            "would overwrite another output",
        ),
        (&["--format", "human", "--format", "human"], "given twice"),
    ];
    let workspace = Workspace::new();
    for (arguments, fragment) in cases {
        let output = workspace.run(&[&["check"], arguments].concat());
        let message = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(2), "{arguments:?}: {message}");
        assert!(message.contains(fragment), "no {fragment:?} in: {message}");
        assert_eq!(message.matches("error").count(), 1, "{message}");
        assert_eq!(workspace.files(), ["hostile.toml"]);
    }
}

#[test]
#[ignore = "needs xmllint, and the path of junit-10.xsd in JUNIT_XSD"]
fn junit_matches_the_jenkins_schema() {
    let schema = std::env::var("JUNIT_XSD").expect("the path of junit-10.xsd in JUNIT_XSD");
    let workspace = Workspace::new();
    for (position, arguments) in [
        &["check", "hostile.toml", "no-expiry"][..],
        &["check", "hostile.toml", "--max-states", "10"],
        &["check", "--fencing", "ask", "--set", "lock.ttl=3"],
    ]
    .into_iter()
    .enumerate()
    {
        let file = format!("{position}.xml");
        workspace.run(&[arguments, &["--format", "junit", "--out", &file]].concat());
        let output = Command::new("xmllint")
            .args(["--noout", "--nonet", "--schema", &schema])
            .arg(workspace.path().join(&file))
            .output()
            .expect("xmllint is installed");
        let message = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{message}");
    }
}

/// A lock that counts its grants. The expression substituted for `{}` can overflow the variable.
const COUNTING: &str = r#"name    = "counting"
summary = "A lock that counts its grants"

[service.lock]
code = '''
state
  owner: grant
  used:  0..2

operation acquire
  refuse unless owner is nobody
  owner = caller for 1
  used = {}
'''

[client.worker]
code = '''
loop
  acquire: retry lock.acquire
'''

[[variant]]
name = "as-it-is"
[variant.expect]
grant-overlap = "proved vacuously"
double-grant  = "proved vacuously"
"#;

/// Every report has the error with its line and path.
#[test]
fn a_runtime_error_in_one_model_does_not_stop_the_others() {
    let workspace = Workspace::new();
    fs::create_dir(workspace.0.path().join("locks")).unwrap();
    for (name, sum) in [("a", "used + 1"), ("b", "2 - used")] {
        let file = workspace.0.path().join(format!("locks/{name}.toml"));
        fs::write(file, COUNTING.replace("{}", sum)).unwrap();
    }
    let line = COUNTING
        .lines()
        .position(|line| line.contains("{}"))
        .unwrap()
        + 1;

    let output = workspace.run(&["check", "locks"]);
    assert_eq!(output.status.code(), Some(2));
    let text = String::from_utf8(output.stdout).unwrap();
    assert!(text.contains("as-it-is: MODEL ERROR"), "{text}");
    let place = format!("locks{}a.toml:{line}:3", std::path::MAIN_SEPARATOR);
    assert!(text.contains(&place), "{text}");
    assert!(
        text.contains("the next step of worker: this step fails"),
        "{text}"
    );
    assert!(text.contains("are as expected in 1 of 1 variant"), "{text}");
    assert!(
        text.contains("One variant ends with a model error."),
        "{text}"
    );

    let json = workspace.stdout(&["check", "locks", "--format", "json"]);
    let report: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(report["exit_code"], 2);
    let error = &report["runs"][0]["mistake"];
    assert_eq!(error["line"], line);
    assert_eq!(
        error["message"],
        "in `lock.acquire`: 3 is outside the bounds 0..2"
    );
    assert_eq!(report["runs"][0]["complete"], false);
    assert_eq!(report["runs"][1]["mistake"], serde_json::Value::Null);
    assert_eq!(report["runs"][1]["properties"][0]["verdict"], "proved");

    let xml = workspace.stdout(&["check", "locks", "--format", "junit"]);
    assert_eq!(xml.matches("<error ").count(), 1, "{xml}");
    assert!(xml.contains("grant-overlap"), "{xml}");
    let lines = workspace.stdout(&["check", "locks", "--format", "github"]);
    let place = format!("::error file=locks/a.toml,line={line},col=3,");
    assert!(
        lines.starts_with(&place) && lines.lines().count() == 1,
        "{lines}"
    );
}
