//! `--fork` for modules, console scripts and late imports.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::sync::Arc;

use fencepost_harness::{Report, Status};
use tempfile::TempDir;

use crate::common::{application, json};

/// Counts its imports in a file, and so does the project's own module `late`.
const LIBRARY: &str = r#"
import os, socket
open("imports", "a").write("library\n")
def send(command):
    connection = socket.create_connection(("127.0.0.1", int(os.environ["REDIS_PORT"])))
    connection.sendall(command + b"\r\n")
    connection.recv(99)
"#;
const LATE: &str = "open('imports', 'a').write('late\\n')\nimport library";
const MAIN: &str = "import sys\ndef main():\n    import late, csv\n    late.library.send(b'SET n ' + sys.argv[1].encode())\n";

fn run(options: &str, text: &str, files: &[(&str, &str)]) -> (Report, TempDir) {
    let (directory, options) = application(&format!("--threads 1 {options}"), text).unwrap();
    for (name, text) in files {
        let path = directory.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, text).unwrap();
        fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
    }
    let report = fencepost_harness::run(&options, &Arc::default(), &mut |_| {});
    (report.unwrap(), directory)
}

/// Returns the report, and how often each of those two was imported.
fn test(options: &str, command: &str, library: &str) -> (Report, [usize; 2]) {
    let text = format!(
        "run = 'PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=site-packages {command} 1'\nlease = '5s'\nevery = '10s'\n\
         servers.REDIS_URL = 'redis'\nchecks.done = {{ query = 'GET n', expect = '1' }}"
    );
    let files = [
        ("site-packages/library.py", library),
        ("late.py", LATE),
        ("job/__init__.py", MAIN),
        (
            "job/__main__.py",
            "from . import main\nif __name__ == '__main__':\n    main()",
        ),
        (
            "tool",
            "#!/usr/bin/env python3\nfrom job import main\nmain()",
        ),
    ];
    let (report, directory) = run(
        &format!("--kinds crash --yields 0 {options}"),
        &text,
        &files,
    );
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    let imports = fs::read_to_string(directory.path().join("imports")).unwrap();
    (
        report,
        ["library", "late"].map(|it| imports.matches(it).count()),
    )
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_module_and_a_console_script_run_the_same_steps_with_fewer_imports() {
    let (plain, [library, late]) = test("", "python3 -m job", LIBRARY);
    assert_eq!(library, late);
    for command in ["python3 -m job", "./tool"] {
        let (forked, [library, late]) = test("--fork", command, LIBRARY);
        assert_eq!(json(&forked)["schedules"], json(&plain)["schedules"]);
        assert!(2 * library < late, "{command}: {library}, {late}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_late_import_that_sends_a_request_or_starts_a_thread_runs_in_each_process() {
    for effect in [
        "send(b'INCR imports')",
        "import threading, time\nthreading.Thread(target=time.sleep, args=[9], daemon=True).start()",
    ] {
        let (_, [library, late]) = test("--fork", "./tool", &format!("{LIBRARY}{effect}"));
        assert!(library + 1 >= late, "{effect}: {library}, {late}");
    }
}

/// The library reads a setting when it is imported, and only a slow reply shows that.
fn status_with(setting: &str, library: &str) -> Status {
    let text = "run = 'PYTHONPATH=site-packages python3 job.py'\nlease = '3s'\nevery = '5s'\n\
                servers.REDIS_URL = 'redis'\nchecks.once = { query = 'GET n', expect = '1' }";
    let job = r#"
import os, socket
SETTING
import library
def send(command):
    connection = socket.create_connection(("127.0.0.1", int(os.environ["REDIS_PORT"])), library.TIMEOUT)
    connection.sendall(command + b"\r\n")
    return connection.recv(99)
if send(b"SETNX lock 1") == b":1\r\n":
    try:
        send(b"INCR n")
    except OSError:
        send(b"INCR n")
"#
    .replace("SETTING", setting);
    let files = [("site-packages/library.py", library), ("job.py", &job)];
    let (report, _) = run(
        "--fork --kinds delay-reply --yields 0 --fail-fast",
        text,
        &files,
    );
    report.status()
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_late_import_hides_no_failure() {
    let library = "import socket\nTIMEOUT = socket.getdefaulttimeout()\nimport csv";
    let setting = "socket.setdefaulttimeout(1)";
    assert_eq!(status_with(setting, library), Status::Failed);
}

/// The library would time out, but the program turns that off before it imports it.
#[test]
#[ignore = "needs Redis and Python"]
fn a_late_import_causes_no_failure() {
    let library = "import os\nTIMEOUT = None if 'PATIENT' in os.environ else 1\nimport csv";
    let setting = "os.environ['PATIENT'] = '1'";
    assert_eq!(status_with(setting, library), Status::Passed);
}
