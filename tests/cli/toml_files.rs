//! Server files, expectations and log profiles are read like models.

use crate::process::{command, stderr};

const SERVER: &str = "test --server a.toml -- worker";
const EXPECT: &str = "test --expect a.toml -- sh";
const PROFILE: &str = "audit - --profile a.toml";

fn error(arguments: &str, content: impl AsRef<[u8]>) -> String {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("a.toml"), content).unwrap();
    let mut command = command(&Vec::from_iter(arguments.split(' ')));
    let output = command.current_dir(&directory).output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    stderr(&output)
}

#[test]
fn a_misspelt_key_gets_a_caret_and_a_suggestion_in_each_encoding() {
    for (arguments, text, key) in [
        (SERVER, "format = 1\nstrat = 'x'", "start"),
        (EXPECT, "format = 3\nstuck-lok = 'violated'", "stuck-lock"),
        (PROFILE, "[[rule]]\nopp = 'hold'", "op"),
    ] {
        let shown = error(arguments, text);
        for part in [
            "--> a.toml:2:1\n",
            "\n  | ^^^",
            &format!("did you mean `{key}`?"),
        ] {
            assert!(shown.contains(part), "{shown}");
        }
        assert_eq!(shown.matches("error:").count(), 1, "{shown}");
        let units = [0xfeff].into_iter().chain(text.encode_utf16());
        let utf16 = Vec::from_iter(units.flat_map(u16::to_le_bytes));
        assert_eq!(error(arguments, utf16), shown);
    }
}

#[test]
fn a_long_file_is_read_to_its_end_unless_it_is_binary() {
    for arguments in [SERVER, EXPECT] {
        let shown = error(arguments, "#".repeat(1 << 20) + "\nformat = 99");
        assert!(shown.contains("a.toml:2:10"), "{shown}");
        let shown = error(arguments, vec![0; 2 << 20]);
        assert!(shown.contains("longer than 1 MiB"), "{shown}");
    }
}
