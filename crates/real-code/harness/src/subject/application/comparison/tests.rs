use super::*;
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::runner::record::{Access, ErrorSource, Exchange, Expiry, FaultPoint};

/// Each request is a copy's name and a command. `GET` reads, and `BEGIN` lasts until `COMMIT`.
/// A request with a reply changes nothing. Each step takes a second.
fn record(requests: &str) -> Record {
    let (mut record, mut is_open) = (Record::default(), [false; 2]);
    for request in requests.split(", ") {
        let (copy, text) = (usize::from(request.starts_with('B')), &request[2..]);
        let words = Vec::from_iter(text.split(' '));
        record.now += 1000;
        if add_event(&mut record, copy, &words) {
            continue;
        }
        let (command, reply) = text.split_once(" → ").unwrap_or((text, ""));
        let pattern = words[..words.len().min(2)].join(" ");
        is_open[copy] = text == "BEGIN" || is_open[copy] && text != "COMMIT";
        let point = FaultPoint {
            request: u32::try_from(record.steps.len()).unwrap() + 1,
            at: record.moment(),
            ..FaultPoint::start(copy)
        };
        let is_write = words.len() > 1 && words[0] != "GET" && reply.is_empty();
        record.note(Some(copy), text);
        record.exchanges.push(Exchange {
            operations: vec![(0, pattern.clone())],
            accesses: vec![Access {
                targets: Vec::from_iter(words.get(1).map(|it| (*it).to_owned())),
                pattern: pattern.clone(),
                text: text.into(),
                can_write: is_write,
            }],
            connection: copy,
            is_in_transaction: Some(is_open[copy]),
            request: command.into(),
            reply: reply.into(),
            ..Exchange::of(point, &(pattern + reply), text, is_write)
        });
        if reply.starts_with("ERR") {
            record.add_error(
                copy,
                ErrorSource::Reply(record.exchanges.len() - 1),
                reply.into(),
            );
        }
    }
    record
}

/// Returns false for a request.
fn add_event(record: &mut Record, copy: usize, words: &[&str]) -> bool {
    if words[0].starts_with(char::is_uppercase) {
        return false;
    }
    record.note(Some(copy), words.join(" "));
    let (at, text) = (record.moment(), words[1..].join(" "));
    match words[0] {
        "pauses" => record.apply(Fault::new(copy, 0, Kind::Pause), 0, 1),
        "expires" => record.expiries.push(Expiry {
            at,
            node: 0,
            key: text,
        }),
        "exits" => record.add_error(copy, ErrorSource::Exit("exited".into()), text),
        _ => record.add_error(copy, ErrorSource::Output, text),
    }
    true
}

/// `passing` has two lone runs and one of both copies.
fn compare_with(passing: [&str; 3], failing: &str) -> Comparison {
    let (passing, failing) = (passing.map(record), record(failing));
    let harm = Harm {
        message: "",
        seen: &Targets::of(&record("A GET n").exchanges),
        is_untouched: false,
        end: failing.steps.len(),
        result: None,
    };
    PassingRuns::of(&passing[..2], Some(&passing[2]), Millis::MAX).compare(&failing, &harm)
}

fn compare(failing: &str) -> Comparison {
    let lone = "A ADD group → ERR exists, A SET lock a, A GET n, A SET n 1, A GET n, A SET n 2";
    compare_with([lone, lone, "B SET lock b → ERR taken"], failing)
}

#[test]
fn an_error_that_passing_runs_lack_is_quoted_and_counted() {
    for (steps, sentences) in [
        ("A ADD group → ERR exists, B ADD group → ERR exists", ""),
        (
            "B SET lock b → ERR taken, B SET lock b → ERR taken, B SET lock b",
            "",
        ),
        (
            "A prints Error in job 1, B prints Error in job 2",
            " At 3 s, A prints `Error in job 1`. This happens 2 times.",
        ),
        (
            "A exits timeout, A exits timeout, A pauses, A prints Error, B exits dirty",
            " At 7 s, B exited: `dirty`. This happens once.",
        ),
        (
            "A RETRY n, A TAKE n → ERR full, B TAKE n → ERR full",
            " A's #4, `TAKE n`, gets the error `ERR full`. This happens 2 times, and that request never succeeds again.",
        ),
        (
            "A SET lock a → ERR taken, B SET lock b → ERR taken",
            " A's #3, `SET lock a`, gets the error `ERR taken`. This happens 2 times, and that request never succeeds again.",
        ),
    ] {
        let comparison = compare(&format!("A SET n 1, A SET n 2, {steps}"));
        assert_eq!(
            (&comparison.sentences[..], comparison.premise),
            (sentences, None)
        );
    }
}

#[test]
fn a_write_is_not_blamed_if_a_passing_run_differs_in_the_same_way() {
    let (once, twice) = ("A ADD n 1", "A ADD n 1, B ADD n 1");
    assert_eq!(compare_with([once, once, twice], twice).sentences, "");
    let random = ["A ADD n p", "A ADD n q", "A ADD n r"];
    assert_eq!(compare_with(random, "A ADD n s").sentences, "");
    assert_eq!(
        compare_with(random, "A ADD n s, B ADD n t").sentences,
        " B's #2, `ADD n t`, is an extra write that a passing run does not have."
    );
    assert_eq!(
        compare("A SET n 1, A RETRY n, B RETRY n").sentences,
        " A passing run has the write `SET n 2`, which is missing here."
    );
}

#[test]
fn a_repair_of_a_lock_needs_a_lock() {
    let late = |has_lost_lease| Some(Premise::LateWrite { has_lost_lease });
    for (failing, premise, start) in [
        (
            "A SET lock a, A pauses, A expires lock, B SET lock b NX, B SET n 1, A SET n 1",
            late(true),
            " A's lease on `lock` expires at 3 s, and B's #4 takes it.",
        ),
        (
            "A SET alive 1 NX, A pauses, A expires alive, B SET n 1, A SET n 1",
            late(false),
            " A's key `alive` expires at 3 s.",
        ),
        (
            "A SET cache 1, A pauses, A expires cache, B SET cache 1, B SET n 1, A SET n 1",
            late(false),
            " A's key `cache` expires at 3 s, and B's #4 writes it.",
        ),
        (
            "A pauses, B SET n 1, A SET n 1, A expires lock",
            late(false),
            " A's #3",
        ),
        (
            "A SET n 1, A pauses, B SET n 1",
            Some(Premise::Repetition),
            " B's #3",
        ),
        (
            "A SET lock a NX, A pauses, B GET lock → a, B GET lock → a",
            Some(Premise::NoExpiry),
            " No copy changes `lock` after A's #1",
        ),
        (
            "A SET lock a NX EX 99, A pauses, B GET lock → a, B GET lock → a",
            None,
            " No copy changes `lock`",
        ),
        (
            "A SET lock a NX, A pauses, B GET lock → a, B GET lock → a, A DEL lock",
            None,
            " A passing run has the write",
        ),
    ] {
        let comparison = compare(failing);
        assert!(
            comparison.sentences.starts_with(start),
            "{}",
            comparison.sentences
        );
        assert_eq!(comparison.premise, premise, "{failing}");
    }
}

#[test]
fn the_first_differing_write_that_the_check_sees_is_marked() {
    for (failing, premise, sentences) in [
        (
            "A SET lock x, B SET lock x, B SET n 1, B SET n 2, A SET n 1",
            Some(Premise::Race),
            " A's #5, `SET n 1`, repeats B's #3. A passing run has it once.",
        ),
        (
            "A SET n 1, B PUSH queue 1, A SET n 2, B SET n 3",
            Some(Premise::Race),
            " B's #2 is the first write that a copy never sends when it runs alone: `PUSH queue 1`. \
                 B's #4, `SET n 3`, is an extra write that a passing run does not have.",
        ),
        (
            "A SET n 1, A BEGIN, A SET n 2",
            None,
            " A passing run has the write `SET n 2`, which is missing here.",
        ),
        (
            "B GET n, A SET n 1, B SET n 5",
            Some(Premise::LostUpdate),
            " B's #3 is `SET n 5`, where a passing run has `SET n 2`. A's #2 comes between B's #1 and #3, which read and write the same data.",
        ),
        (
            "B GET n, A SET n 1, B SET n 1",
            Some(Premise::LostUpdate),
            " B's #3 is `SET n 1`, where a passing run has `SET n 2`. A's #2 comes between B's #1 and #3, which read and write the same data.",
        ),
        (
            "A PUSH taken 1, B PUSH taken 2, B GET n, A SET n 1, B SET n 5",
            Some(Premise::LostUpdate),
            " Both copies continue after the same request, A's #1 and B's #2, and then work at the same time. \
                 B's #5 is `SET n 5`, where a passing run has `SET n 2`. A's #4 comes between B's #3 and #5, which read and write the same data.",
        ),
        (
            "A PUSH todo job:1234, A SET n job:1234, A DEL todo job:1234, B PUSH todo job:1234, A SET n job:1234",
            None,
            " B's #4, `PUSH todo job:1234`, starts the work on `job:1234` again, as A's #1 did. \
                 A's #5, `SET n job:1234`, repeats A's #2. A passing run does not have this write.",
        ),
        (
            "A SET n 1, B GET n, B SET n 5",
            None,
            " B's #3 is `SET n 5`, where a passing run has `SET n 2`.",
        ),
        (
            "A BEGIN, A SET n 1, B BEGIN, B SET n 1, B SET n 2, B COMMIT",
            None,
            "",
        ),
    ] {
        let comparison = compare(failing);
        assert_eq!(
            (comparison.premise, &comparison.sentences[..]),
            (premise, sentences)
        );
    }
}

#[test]
fn a_long_run_is_cut_to_forty_rows_that_keep_the_key() {
    let others = Vec::from_iter((0..200).map(|it| format!("A SET lock {it}"))).join(", ");
    let excerpt = compare(&format!("B SET n 1, {others}, A SET n 1, A SET n 2")).excerpt;
    let texts = Vec::from_iter(excerpt.steps.iter().map(|it| &it.text[..]));
    assert!(texts.len() + excerpt.remarks.len() <= 40);
    assert_eq!([texts[0], texts[texts.len() - 1]], ["SET n 1"; 2]);
    assert_eq!(excerpt.remarks[0].0, texts.len());
}
