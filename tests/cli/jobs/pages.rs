//! What the timelines and the drawings of jobs show.

use super::check;
use crate::process::{check_text, directory_with, fencepost, fencepost_in, shows, stdout};

const WITHDRAWAL: &str = "on message: lock user; read balance; call pay; write balance; unlock";
const INVOICES: &str =
    "on schedule: try lock account; read pending invoices; call charge; write invoices";

/// The lines of the printed timeline, with its title.
fn timeline(jobs: &str, options: &str) -> String {
    let report = stdout(&check(jobs, options));
    report.split("\n\n").nth(1).unwrap().to_owned()
}

/// The text without its tags, with single spaces.
fn plain(html: &str) -> String {
    let parts = html
        .split('<')
        .map(|part| part.split_once('>').map_or(part, |(_, text)| text));
    let text = Vec::from_iter(parts).join(" ").replace("&#39;", "'");
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// The markup of a counterexample's drawing, and of the drawing with the fix.
fn drawings(jobs: &str, options: &str, property: &str) -> (String, String) {
    let page = stdout(&check(jobs, &format!("{options} --format html")));
    let section = page.split_once(&format!("id=\"{property}\"")).unwrap().1;
    let section = section.split_once("</section>").unwrap().0;
    let (own, rest) = section
        .split_once("<div class=\"panel compared\">")
        .unwrap();
    let fixed = rest.split_once("<div class=\"panel source\">").unwrap().0;
    (own.to_owned(), fixed.to_owned())
}

/// The text of a drawing's wide layout, which comes before its narrow layout.
fn wide(drawing: &str) -> String {
    plain(drawing.split_once("class=\"narrow\"").unwrap().0)
}

fn frames(drawing: &str) -> usize {
    // A drawing has a wide and a narrow layout.
    drawing.matches("class=\"pointer\"").count() / 2
}

#[test]
fn a_repeated_call_is_shown_before_a_lost_update_with_as_many_faults() {
    for job in [
        WITHDRAWAL,
        INVOICES,
        "on schedule: lock; skip if done; read row; write row; publish event; mark done; unlock",
    ] {
        let shown = timeline(job, "--set only-fault=lost-lock,crash");
        assert!(shown.contains("to duplicate-effect: 1 fault"), "{shown}");
        assert!(shown.contains("sent again"), "{shown}");
    }
    assert_eq!(timeline(INVOICES, "").matches("call charge").count(), 2);
}

#[test]
fn a_call_on_old_data_is_shown_before_a_lost_update() {
    let job = "on request: lock; read balance; call pay; write balance; unlock";
    let shown = timeline(job, "--set only-fault=lost-lock");
    assert!(shown.contains("to stale-decision: 1 fault"), "{shown}");
}

#[test]
fn a_violation_without_a_fault_is_shown_before_a_repeated_call() {
    let shown = timeline("on message: call mail; read row; write row", "");
    assert!(shown.contains("to lost-update: no fault"), "{shown}");
}

#[test]
fn a_lock_that_is_lost_without_a_fault_is_shown_before_a_crash() {
    let shown = |work| {
        timeline(
            WITHDRAWAL,
            &format!("lease --set ttl=30s --set work={work}"),
        )
    };
    assert!(shown("45s").contains("loses lock user"), "{}", shown("45s"));
    assert!(shown("5s").contains("crashes"), "{}", shown("5s"));
}

#[test]
fn folding_keeps_a_call_that_is_made_more_than_once() {
    for (job, options, call) in [
        (WITHDRAWAL, "--property lost-update", "call pay"),
        // Here the calls follow the violation.
        (
            "on request: read row; write row; call mail",
            "--property lost-update",
            "call mail",
        ),
    ] {
        let shown = timeline(job, options);
        assert!(shown.contains("to lost-update"), "{shown}");
        assert_eq!(shown.matches(call).count(), 2, "{shown}");
    }
}

#[test]
fn a_page_begins_with_the_error_of_a_misspelt_row_and_has_no_fix() {
    let misspelt = WITHDRAWAL.replace("write balance", "write balanec");
    let file = format!(
        "name = 'pay'\njobs = ['{misspelt}']\n[[variant]]\nname = 'a'\n[[variant]]\nname = 'b'\n"
    );
    for output in [
        check(&misspelt, "--format html"),
        check_text(&file, &["--format", "html"]),
    ] {
        let page = stdout(&output);
        let top = page.split_once("<dl class=\"closing").unwrap().0;
        assert!(top.contains("no job changes `balance`"), "{top}");
        assert!(
            top.lines()
                .any(|line| line.trim_start().starts_with("| ") && line.ends_with("^^^")),
            "{top}"
        );
        assert_eq!(page.matches("no job changes `balance`").count(), 1);
        assert!(!page.contains('\u{fffd}') && !page.contains("<dt>Fix"));
    }
}

#[test]
fn the_page_of_a_syntax_error_has_no_legend() {
    let directory = directory_with(&[("a.toml", "name = 'a'\njobs = ['on request: lokc']")]);
    fencepost_in(directory.path(), &["check", "a.toml", "--report", "out"]);
    let page = std::fs::read_to_string(directory.path().join("out/index.html")).unwrap();
    let text = plain(page.split_once("<body>").unwrap().1);
    assert!(text.contains("there is no step"), "{text}");
    assert!(
        !text.contains("arrow") && !text.contains("runs down"),
        "{text}"
    );
}

#[test]
fn a_lost_answer_names_its_step_and_is_drawn_as_lost() {
    const LOST: &str = "data-arrow=\"lost or too late\"";
    let job = "on message: try lock per message; skip if done; increment total; mark done; unlock";
    let (own, _) = drawings(job, "--set only-fault=lost-answer", "duplicate-effect");
    assert!(
        wide(&own).contains("A: gets no answer to increment total"),
        "{}",
        wide(&own)
    );
    // `try lock` and `skip if done` have got their answers.
    let before = own.split_once(LOST).unwrap().0;
    assert_eq!(before.matches("data-arrow=\"response\"").count(), 2);
    assert_eq!(own.matches(LOST).count(), 2, "once in each layout");

    let (own, _) = drawings(job, "--set only-fault=crash", "duplicate-effect");
    assert!(!own.contains(LOST));
}

#[test]
fn a_drawing_of_jobs_explains_its_symbols() {
    let (own, _) = drawings(WITHDRAWAL, "", "lost-update");
    let text = plain(&own);
    for words in [
        "fault request response believes it holds the lock",
        "v0 is the first value of a row",
    ] {
        assert!(text.contains(words), "{words}: {text}");
    }
}

#[test]
fn a_replay_marks_the_step_that_prevents_the_violation() {
    for (job, options, property, sentence) in [
        (
            "on request: lock; read seats from replica; insert seats; unlock",
            "",
            "stale-decision",
            "B: read seats from replica ) becomes B: read seats (seats: v1)",
        ),
        (
            INVOICES,
            "",
            "duplicate-effect",
            "B: call charge ) becomes B: call charge with key (charge: ignored)",
        ),
        // The fix also changes `try lock`, whose key no longer outlives the crash.
        (
            "on message: try lock per message; skip if done; increment total; mark done; unlock",
            "--set only-fault=crash",
            "duplicate-effect",
            "A: skip if done ) becomes A: skip if done: skips",
        ),
    ] {
        let (own, fixed) = drawings(job, options, property);
        assert!(plain(&fixed).contains(sentence), "{}", plain(&fixed));
        assert_eq!([frames(&own), frames(&fixed)], [1, 1], "{job}");
    }
}

#[test]
fn a_replay_also_marks_the_earlier_steps_that_differ() {
    let (own, fixed) = drawings(WITHDRAWAL, "", "lost-update");
    let text = plain(&fixed);
    for words in [
        "step 12 ( A: write balance )",
        "refused",
        "earlier: step 4 ( A: call pay ) is left out, because job 2",
    ] {
        assert!(text.contains(words), "{words}: {text}");
    }
    // Both calls have moved, and A's write is refused.
    assert_eq!([frames(&own), frames(&fixed)], [3, 3]);
}

#[test]
fn a_replay_with_an_outbox_shows_the_single_payment() {
    let (_, fixed) = drawings(WITHDRAWAL, "", "duplicate-effect");
    assert_eq!(
        wide(&fixed).matches("(pay: sent)").count(),
        1,
        "{}",
        wide(&fixed)
    );
    assert!(plain(&fixed).contains("In the end, pay has accepted 1 call."));
}

#[test]
fn a_replay_of_a_deadlock_shows_the_waiting_worker_and_goes_on() {
    let jobs =
        "on request: lock a; lock b; increment row | on request: lock b; lock a; increment row";
    let text = wide(&drawings(jobs, "", "stuck-lock").1);
    let after = text.split_once(": waits for lock a").unwrap().1;
    assert_eq!(after.matches("increment row").count(), 2, "{text}");
}

#[test]
fn a_replay_of_a_model_has_the_step_numbers_of_the_counterexample() {
    let page = stdout(&fencepost(&[
        "check",
        "redis-single",
        "--storage",
        "sql",
        "--format",
        "html",
    ]));
    let numbers = |panel: &str| {
        let drawing = page
            .split_once(panel)
            .unwrap()
            .1
            .split_once("class=\"narrow\"")
            .unwrap()
            .0;
        let all = drawing.split("data-number=\"").skip(1);
        Vec::from_iter(all.map(|rest| rest.split_once('"').unwrap().0))
    };
    let own = numbers("<div class=\"own\">");
    assert!(own.len() > 10);
    assert_eq!(numbers("<div class=\"panel compared\">"), own);
}

#[test]
fn calls_for_different_messages_are_not_counted_as_a_duplicate() {
    let trace = |property| {
        stdout(&check(
            WITHDRAWAL,
            &format!("--trace-format json --property {property}"),
        ))
    };
    let different = trace("lost-update");
    assert!(different.contains("sent once for A's message, sent once for B's message"));
    assert!(!different.contains("2 times"));
    assert!(trace("duplicate-effect").contains("sent 2 times"));
}

#[test]
fn the_row_of_a_lost_lock_does_not_require_a_redelivery() {
    shows(
        &check(WITHDRAWAL, ""),
        1,
        &["A lost lock, a redelivery, or both"],
    );
}
