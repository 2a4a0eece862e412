//! A check that checks nothing does not pass.

use crate::process::{check_text, stdout};

const NOTHING_ASKED: &str = include_str!("models/nothing-asked.toml");
const NEVER_GRANTED: &str = include_str!("models/never-granted.toml");
const VARIANT: &str = "[[variant]]\nname = \"only\"\n";

#[test]
fn an_empty_check_is_unknown_in_every_report() {
    for (model, reason) in [
        (NOTHING_ASKED, "no property applies"),
        (&format!("{NOTHING_ASKED}{VARIANT}"), "no property applies"),
        (NEVER_GRANTED, "no lock is ever granted"),
    ] {
        for format in ["human", "json", "junit", "github"] {
            let output = check_text(model, &["--format", format]);
            let text = stdout(&output);
            assert_eq!(output.status.code(), Some(3), "{text}");
            assert!(text.contains(reason), "{text}");
        }
    }
}

#[test]
fn a_variant_can_expect_a_vacuous_proof() {
    let model = format!("{NEVER_GRANTED}{VARIANT}expect.double-grant = \"proved vacuously\"\n");
    for (option, code) in [
        ("--format=human", 0),
        ("--variant=only", 0),
        ("--set=client.worker.copies=1", 3),
    ] {
        let output = check_text(&model, &["--property=double-grant", option]);
        assert_eq!(output.status.code(), Some(code), "{}", stdout(&output));
    }
}
