//! A command that rewrites a file keeps its permissions.

#![cfg(unix)]

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;

use crate::process::{run_in, stderr};

const UNFORMATTED: &str = "name = 'm'\n[service.lock]\ncode = '''\nstate\n  owner:   grant\n\
    operation acquire\n  owner = caller for 3\n'''\n[client.a]\ncode = 'acquire: lock.acquire'\n";

fn mode_of(file: &Path) -> u32 {
    fs::metadata(file).unwrap().permissions().mode() & 0o7777
}

#[test]
fn a_rewritten_file_keeps_its_mode() {
    let directory = tempfile::tempdir().unwrap();
    symlink("report", directory.path().join("link")).unwrap();
    let log = include_str!("../../docs/examples/paused-holder.jsonl");
    fs::write(directory.path().join("log.jsonl"), log).unwrap();
    for (line, name, old) in [
        ("fmt file.toml", "file.toml", UNFORMATTED),
        (
            "audit log.jsonl --format json --out report",
            "report",
            "old",
        ),
        ("audit log.jsonl --format json --out link", "report", "old"),
        (
            "sweep ttl=3..4 --max-states 10 --csv report",
            "report",
            "old",
        ),
    ] {
        let file = directory.path().join(name);
        // The usual umask would narrow the second.
        for mode in [0o600, 0o776] {
            fs::write(&file, old).unwrap();
            fs::set_permissions(&file, PermissionsExt::from_mode(mode)).unwrap();
            let errors = stderr(&run_in(&directory, line));
            assert_ne!(fs::read_to_string(&file).unwrap(), old, "{line}: {errors}");
            assert_eq!(mode_of(&file), mode, "{line}");
        }
    }
}

#[test]
fn a_new_file_follows_the_umask() {
    let directory = tempfile::tempdir().unwrap();
    let ordinary = directory.path().join("ordinary");
    fs::write(&ordinary, "").unwrap();
    run_in(&directory, "sweep ttl=3..4 --max-states 10 --csv new");
    assert_eq!(mode_of(&directory.path().join("new")), mode_of(&ordinary));
}
