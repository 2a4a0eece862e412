//! Lines as users type them, and their mistakes.

use super::{OUTBOX, check, json, texts, violated};
use crate::process::{check_text, shows};

#[test]
fn case_spaces_and_line_breaks_make_no_difference() {
    for line in [
        "  ON  Schedule :Lock ;SKIP if\tdone;call Mail;mark done;unlock; ",
        "on schedule:\r\n  lock\r\n  skip if done\r\n  call mail\r\n  mark done\r\n  unlock\r\n",
        "on schedule: lock;\nskip if\ndone; call\nmail;\u{a0}mark done;; unlock",
    ] {
        assert_eq!(texts(&json(line, "")["job"]["jobs"]), [OUTBOX], "{line}");
    }
}

#[test]
fn any_name_can_be_used() {
    let long = "a-very-long-name-of-a-row-in-a-database";
    let job = format!(
        "on request: lock next; read größe, 口座, 残高, 2fa, a.b, a-b, {long}1, {long}2, loop; write 口座, {long}2; call 0; unlock next"
    );
    let run = json(&job, "");
    assert_eq!(
        violated(&run),
        ["lost-update", "lost-work", "stale-decision"]
    );
    shows(&check(&job, ""), 1, &["`口座`"]);
}

#[test]
fn the_words_of_steps_can_still_be_names() {
    for (line, harms) in [
        (
            "on request: read pending; write pending",
            &["lost-update"][..],
        ),
        (
            "on request: read pending, a\nwrite a, pending",
            &["lost-update"],
        ),
        (
            "on request: read policy, claim; write claim",
            &["lost-update"],
        ),
        (
            "on request: lock delete in database; read insert; write insert; unlock delete",
            &[],
        ),
        (
            "on request: lock in; lock per; read a and write a; unlock per; unlock in",
            &[],
        ),
    ] {
        assert_eq!(violated(&json(line, "")), harms, "{line}");
    }
}

#[test]
fn a_bare_unlock_releases_the_plain_lock_or_else_the_last_key() {
    for line in [
        "on request: lock a; lock b; unlock; read row; write row; unlock a",
        "on request: lock; lock b; unlock; read row; write row; unlock b",
        "on request: try lock per request in database; lock b; unlock per request; read row; write row; unlock",
    ] {
        shows(&check(line, "--set only-fault=none"), 0, &[]);
    }
}

#[test]
fn a_lock_in_the_database_does_not_exclude_one_outside_it() {
    let with = |first: &str, second: &str| {
        let job = |lock| format!("on request: {lock}; read row; write row; unlock");
        let jobs = format!("{} | {}", job(first), job(second));
        check(&jobs, "--set only-fault=none")
    };
    shows(&with("lock in database", "lock"), 2, &["two locks"]);
    shows(&with("lock a", "try lock A in database"), 2, &["two locks"]);
    shows(&with("lock a in database", "lock b"), 1, &["can be lost"]);
    shows(&with("lock in database", "try lock in database"), 0, &[]);
}

#[test]
fn a_key_per_message_can_be_in_the_database_for_only_one_job() {
    let jobs = "on message: lock per message; ensure a; unlock | on message: lock per message in database; ensure a; unlock";
    shows(&check(jobs, ""), 0, &[]);
}

#[test]
fn a_mistake_gets_one_error_with_its_place_and_a_suggestion() {
    for (line, column, help) in [
        ("lock; unlock", 1, "`on request:`"),
        ("on cron: lock", 4, "`on schedule:`"),
        ("on request lock", 12, "write `on request:`"),
        ("on request:", 11, "the steps are"),
        (
            "on request: lock; write row if unchanged",
            19,
            "`read row` before it",
        ),
        (
            "on request: read a; write a, b if unchanged",
            21,
            "`read b` before it",
        ),
        ("on request: lock; wirte row", 19, "`write ROWS`"),
        ("on request: send mail", 13, "`call NAME`"),
        ("on request: lock read row", 18, "with `;`"),
        ("on request: read a and b", 24, "commas"),
        ("on request: lock a; unlock b", 21, "`unlock a`"),
        ("on request: delete from orders", 20, "`delete ROWS`"),
        ("on request: insert into orders", 20, "`insert ROWS`"),
        ("on request: lock user no_wait", 23, "`try lock`"),
        ("on request: lock for 30s", 22, "--set ttl=30s"),
        ("on request: lock user for 5m", 23, "--set ttl=30s"),
        ("on message: claim for 5m", 19, "`try lock per message;"),
        ("on request: update stock", 13, "`increment ROWS`"),
        ("on request: select stock", 13, "`read ROWS`"),
        ("on request: check stock", 13, "`read ROWS`"),
        ("on request: upsert user", 13, "`ensure ROWS`"),
        (
            "on request: read a; skip if balance too low",
            29,
            "a condition does not need its own step",
        ),
        ("on message: skip if locked", 21, "`try lock`"),
        ("on request: read a for update", 20, "`read a and write a`"),
        ("on request: insert a if absent", 22, "`ensure a`"),
        ("on request: lock per user", 22, "`lock user`"),
        ("on request: lock per message", 13, "`lock per request`"),
        ("on schedule: lock per message", 14, "a plain `lock`"),
        (
            "on request: lock per request; write a with token",
            31,
            "one key",
        ),
        ("on request: lock; lock", 19, "`unlock` before it"),
        ("on request: lock; lock in database", 19, "two locks"),
        (
            "on message: lock per message in database; unlock; lock per message",
            51,
            "two locks",
        ),
        ("on request: claim; call mail", 13, "`on message:`"),
        ("on request: read row; write row.", 32, "leave it out"),
        ("on request: read row, write row", 29, "with `;`"),
        ("on request: fill cache", 13, "`read row`"),
        ("on request: read cache", 18, "`fill cache`"),
        ("on request: write row and call mail", 27, "write `;`"),
        ("on request: write row with key", 28, "`with token`"),
        (
            "on request: write row with token",
            13,
            "between `lock` and `unlock`",
        ),
        (
            "on request: lock a; lock b; write a with token",
            29,
            "one key",
        ),
        ("on request: call 'mail'", 18, "letters, digits"),
        ("on request: lock; on message: lock", 19, "its own `--job`"),
    ] {
        let text = shows(&check(line, ""), 2, &[&format!("--job:1:{column} "), help]);
        assert_eq!(text.matches("error").count(), 1, "{text}");
    }
}

#[test]
fn a_stored_line_with_a_misleading_word_opens_but_cannot_pass() {
    for (line, help) in [
        ("on message: write row, claim", "with `;`"),
        ("on request: lock; read row, unlock", "with `;`"),
        ("on request: lock nowait; increment row", "`try lock`"),
        ("on request: lock 30s", "--set ttl=30s"),
    ] {
        shows(&check(line, ""), 3, &[help]);
        shows(
            &check_text(&format!("name = 'a'\njobs = ['{line}']"), &[]),
            3,
            &[help],
        );
    }
}

#[test]
fn a_mistake_in_a_file_has_its_line_and_column() {
    let file =
        "name = \"a\"\njobs = [\n  \"on request: call x\",\n  \"on request:\\tfill cache\",\n]\n";
    shows(&check_text(file, &[]), 2, &["model.toml:4:17"]);
    shows(
        &check_text("name = \"a\"\njob = [\"on request: call x\"]\n", &[]),
        2,
        &["did you mean `jobs`?"],
    );
    shows(
        &check_text("name = \"a\"\njobs = []\n", &[]),
        2,
        &["at least one job"],
    );
}

#[test]
fn input_beyond_a_limit_gets_an_error() {
    let calls = "call x; ".repeat(65);
    shows(
        &check(&format!("on request: {calls}"), ""),
        2,
        &["at most 64 steps"],
    );
    shows(
        &check(&["on request: call x"; 9].join(" | "), ""),
        2,
        &["at most 8 jobs"],
    );
    let locks = format!(
        "name = 'a'\njobs = ['on request: {}']",
        "lock; unlock; ".repeat(45_000)
    );
    shows(&check_text(&locks, &[]), 2, &["at most 64 steps"]);
    shows(&check(OUTBOX, "--clients 1"), 2, &["from 2 to 8"]);
    shows(
        &check(OUTBOX, "--set only-fault=redelivery"),
        2,
        &["on message"],
    );
}

#[test]
fn a_job_that_can_violate_nothing_does_not_pass() {
    shows(
        &check("on request: lock; read row; unlock", ""),
        3,
        &["Nothing to check"],
    );
}
