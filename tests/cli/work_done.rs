//! `work-done` ignores a client that only reads, counts refused reads, and judges each value by itself.

use super::fixtures::{assert_check, named};
use crate::process::{check_text, shows};

#[test]
#[ignore = "slow"]
fn a_leader_whose_reads_are_all_refused_does_no_work() {
    let text = named("refused-reads");
    assert_check(&text, 1, &["FAILED (violated: work-done"]);
    let late_fence = "read value\n  refuse if token < bar\n  bar = token";
    for reworded in [
        text.replace(
            "refuse if token < bar\n  bar = token\n  read value",
            late_fence,
        ),
        text.replace("store", "table"),
    ] {
        assert_ne!(reworded, text);
        assert_check(&reworded, 1, &["FAILED (violated: work-done"]);
    }
    assert_check(&text.replace("newest", "token"), 0, &[]);
}

#[test]
#[ignore = "slow"]
fn a_leader_that_retries_a_refused_call_for_ever_does_no_work() {
    for call in ["read", "write"] {
        let text = format!(
            "name = 'm'\nrequire = ['work-done']\n\
             [service.lock]\ncode = '''\nstate\n  owner: grant\n  last: counter\n\
             operation take\n  owner = caller\n  raise last\n  return last\n'''\n\
             [service.db]\nuse = 'library/store'\nfencing = 'reads'\n\
             [client.leader]\ncode = '''\nwant\nretry old = lock.take\nhold\n\
             again: new = lock.take\nseal: db.seal(new)\n\
             loop indefinitely\n  try: retry db.{call}(old)\n  save: db.write(old)\n'''\n"
        );
        assert_check(&text, 1, &["FAILED (violated: work-done"]);
        assert_check(
            &text.replace(" indefinitely", ""),
            1,
            &["FAILED (violated: work-done"],
        );
    }
}

#[test]
fn work_on_one_value_does_not_excuse_failing_work_on_another() {
    let reads = named("reads-its-settings");
    let writes = reads.replace("  read config\n", "  read config\n  write config\n");
    let only_writes = writes.replace(
        "  refuse if token < bar\n  bar = token",
        "  if token > bar\n    bar = token",
    );
    let options = ["--property", "work-done"];
    for text in [reads, writes, only_writes] {
        shows(
            &check_text(&text, &options),
            1,
            &["FAILED (violated: work-done"],
        );
        let repaired = text
            .replace("store.read(token)", "store.read(newest)")
            .replace("retry token =", "retry");
        shows(
            &check_text(
                &repaired.replace("store.write(token)", "store.write(newest)"),
                &options,
            ),
            0,
            &[],
        );
    }
}

#[test]
fn a_holder_that_never_writes_owes_no_work() {
    let text = named("backup");
    let (writer, backup) = text.split_once("[client.backup]").unwrap();
    let with_backup = |code: String| format!("{writer}[client.backup]{code}");
    for reworded in [
        text.clone(),
        with_backup(backup.replace("db.get(token)", "wait 1")),
        with_backup(backup.replace("wait any", "wait 2")),
        with_backup(format!("\ncopies = 2{backup}")),
    ] {
        shows(
            &check_text(&reworded, &["--verbose"]),
            0,
            &["work-done always"],
        );
    }
}

#[test]
fn a_writer_beside_a_reader_still_owes_its_work() {
    let text = named("backup");
    for broken in [
        text.replace(
            "put(token: counter)\n  refuse if token < seen",
            "put(token: counter)\n  refuse if token <= seen",
        ),
        text.replace("if not db.get(token)", "if db.get(token)"),
    ] {
        assert_ne!(broken, text);
        shows(&check_text(&broken, &["--property", "work-done"]), 1, &[]);
    }
    // The writer waits for ever behind a backup that keeps its lock.
    let (before, _) = text.rsplit_once("  free: drop").unwrap();
    let kept = before.replace("caller for 5", "caller") + "  stop\n'''\n";
    shows(&check_text(&kept, &["--property", "work-done"]), 1, &[]);
}

#[test]
fn a_thread_that_only_reads_owes_no_work() {
    let text = named("backup");
    let (services, clients) = text.split_once("[client.writer]").unwrap();
    let mut codes = clients.split("'''").skip(1).step_by(2);
    let threads = String::from_iter(["writer", "backup"].map(|name| {
        let code = codes.next().unwrap().replace('\n', "\n  ");
        format!("thread {name}{}\n", code.trim_end())
    }));
    let model = format!("{services}[client.app]\ncode = '''\n{threads}'''\n");
    shows(&check_text(&model, &["--property", "work-done"]), 0, &[]);
}
