//! Models with one planted bug each. The cause must name it within four rows, and the report must quote its line.

use crate::process::{run, shows, stdout};

fn assert_cause(model: &str, property: &str, line: &str, cause: &str) {
    let file = format!("tests/cli/models/{model}.toml");
    let output = run(&format!("check {file} --threads 1 --property {property}"));
    shows(
        &output,
        1,
        &[&format!("Cause {cause}"), &format!("--> {file}:")],
    );
    assert!(textwrap::wrap(cause, 72).len() <= 4);
    let report = stdout(&output);
    assert_eq!(
        report.lines().filter(|it| *it == line).count(),
        1,
        "{report}"
    );
}
