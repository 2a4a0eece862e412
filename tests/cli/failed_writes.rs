//! A write that fails, or a process that is killed, leaves nothing that blocks the next attempt.

use crate::process::{directory_with, run_in, shows};

#[cfg(unix)]
#[test]
fn a_failed_new_leaves_no_file() {
    // In blocks of 512 bytes. The worker fits into 8, but not the file that supports it.
    for (blocks, line) in [
        (1, "new x"),
        (1, "new x --worker python"),
        (8, "new x --worker python"),
    ] {
        let directory = directory_with(&[]);
        let script = format!("trap '' XFSZ; ulimit -f {blocks}; exec \"$0\" {line}");
        let mut shell = std::process::Command::new("sh");
        shell
            .args(["-c", &script, crate::BINARY])
            .current_dir(&directory);
        shows(&shell.output().unwrap(), 2, &["cannot be written"]);
        assert_eq!(directory.path().read_dir().unwrap().count(), 0, "{line}");
        shows(&run_in(&directory, line), 0, &["Created x."]);
    }
}

#[test]
fn what_an_attempt_has_left_does_not_block_a_report() {
    let check = "check --fencing off --property lost-update --report r";
    for (left, options, code) in [
        ("r/.fencepost-a1B2c3", "", 1),
        ("r/ci/junit.xml", "--format junit --out r/ci/junit.xml", 1),
        ("r/cex.svg", "--trace-out r/cex.svg", 1),
        ("r/ci/junit.xml", "", 2),
    ] {
        let directory = directory_with(&[(left, "")]);
        shows(
            &run_in(&directory, format!("{check} {options}").trim_end()),
            code,
            &[],
        );
        assert_eq!(
            directory.path().join("r/index.html").exists(),
            code == 1,
            "{left}"
        );
    }
}
