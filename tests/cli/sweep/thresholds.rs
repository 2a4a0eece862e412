//! Runs the sweeps that the catalogue's models suggest, and checks where each system starts to fail.

use std::fmt::Write as _;

use fencepost_catalogue as catalogue;

use crate::process::{fencepost, stderr, stdout};

#[test]
#[ignore = "slow"]
fn suggested_sweeps_find_the_recorded_boundaries() {
    let mut found = String::new();
    for (name, text) in catalogue::entries() {
        let commands = text
            .lines()
            .filter_map(|line| line.strip_prefix("#     fencepost sweep "));
        for command in commands {
            let arguments = command.split(' ').map(|it| it.trim_matches('\''));
            let arguments: Vec<_> = std::iter::once("sweep").chain(arguments).collect();
            let output = fencepost(&arguments);
            assert_eq!(output.status.code(), Some(0), "{name}: {}", stderr(&output));
            let text = stdout(&output);
            let (_, boundary) = text.split_once(" states.\n").expect("how much it was");
            let _ = writeln!(
                found,
                "{command}\n  {}",
                boundary.trim_end().replace('\n', " ")
            );
        }
    }
    insta::assert_snapshot!(found);
}
