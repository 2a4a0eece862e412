//! Models, code files and schedules mean the same in each encoding, and `fmt` keeps the encoding.

use std::fs;

use crate::process::{command, fencepost_in, stderr, stdout};

const MODEL: &str = r#"# Größe 🔒
name = "stored"

[service.lock]
file = "lock.lock"

[client.worker]
copies = 2
code = """
acquire: retry lock.acquire
         hold
         wait 3                  # 锁
"""
"#;

const CODE: &str = "state
  owner: grant                   # Größe

operation acquire
  refuse unless owner is nobody
  owner = caller for 2
";

const SCHEDULE: &str = r#"model = "study-guide"
set = { lock.servers = 1, adversary.pauses = { count = 1, length = 20 } }

[[client]]
name = "A"
steps = ["0 acquire", "1 read", "15 write", "16 release"]

[[client]]
name = "B"
steps = ["10 acquire", "11 read", "12 write", "13 release"]
"#;

type Encode = fn(&str) -> Vec<u8>;

fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(bytes).collect()
}

const ENCODINGS: [(&str, Encode); 5] = [
    ("UTF-8 with a mark", |it| format!("\u{feff}{it}").into()),
    ("CRLF", |it| it.replace('\n', "\r\n").into()),
    ("CR", |it| it.replace('\n', "\r").into()),
    ("PowerShell", |it| {
        let text = format!("\u{feff}{it}").replace('\n', "\r\n");
        utf16(&text, u16::to_le_bytes)
    }),
    ("UTF-16BE", |it| {
        utf16(&format!("\u{feff}{it}"), u16::to_be_bytes)
    }),
];

/// The counterexample of the model, and the run of the schedule.
fn results(encode: Encode) -> [String; 2] {
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in [("m.toml", MODEL), ("lock.lock", CODE), ("s.toml", SCHEDULE)] {
        fs::write(directory.path().join(name), encode(text)).unwrap();
    }
    let check = "check m.toml --property belief-overlap --trace-format mermaid";
    [check, "run s.toml"].map(|line| {
        let output = fencepost_in(directory.path(), &line.split(' ').collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
        stdout(&output).replace('\u{a0}', " ")
    })
}

#[test]
#[ignore = "slow"]
fn results_do_not_depend_on_the_encoding() {
    let expected = results(|it| it.into());
    let no_break: Encode = |it| it.replace(' ', "\u{a0}").into();
    for (name, encode) in ENCODINGS.into_iter().chain([("no-break spaces", no_break)]) {
        assert_eq!(results(encode), expected, "{name}");
    }
}

#[test]
fn formatting_changes_only_the_layout_of_the_code() {
    for (name, encode) in ENCODINGS {
        for (file, text) in [("m.TOML", MODEL), ("lock.lock", CODE)] {
            let directory = tempfile::tempdir().unwrap();
            let path = directory.path().join(file);
            let untidy = text
                .replace("wait 3", "wait\u{a0} 3")
                .replace("for 2", "for  2");
            fs::write(&path, encode(&untidy)).unwrap();

            let mut filter = command(&["fmt", "-"]);
            let filtered = filter.stdin(fs::File::open(&path).unwrap()).output();
            assert_eq!(filtered.unwrap().stdout, encode(text), "{name}: {file}");

            assert!(fencepost_in(directory.path(), &["fmt"]).status.success());
            assert_eq!(fs::read(&path).unwrap(), encode(text), "{name}: {file}");
        }
    }
}

#[test]
fn another_encoding_is_named_and_left_alone() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("m.toml");
    for (bytes, cause) in [
        (&b"# Gr\xf6\xdfe\n"[..], "is not UTF-8"),
        (b"\xff\xfe#\0\n", "is not UTF-16LE"),
        (b"#\0\n\0", "UTF-16 without a byte order mark"),
        (b"\xff\xfe\0\0#\0\0\0", "UTF-32"),
    ] {
        fs::write(&path, bytes).unwrap();
        for subcommand in ["check", "run", "fmt"] {
            let errors = stderr(&fencepost_in(directory.path(), &[subcommand, "m.toml"]));
            assert!(
                errors.contains(cause) && errors.contains("save it as UTF-8"),
                "{errors}"
            );
        }
        assert_eq!(fs::read(&path).unwrap(), bytes);
    }
}
