//! A line that runs into the next is read as two, or refused.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::profiles::{ACQUIRED, ATTEMPT, FAILED, files, klog, python, spring, verdict};
use crate::{read, read_mapped};

const LAYOUTS: [fn(u8, &str) -> String; 9] = [
    klog,
    python,
    spring,
    |at, text| format!("2026-03-04T10:00:{at:02}Z\tINFO\t{text}\t{{\"a\": 1}}"),
    |at, text| format!("[pod/p-1/main] {}", klog(at, text)),
    |at, text| format!("2026-03-04T10:00:{at:02}.5Z stderr F {}", klog(at, text)),
    |at, text| format!("10:00:{at:02}.000 [main] INFO {text}"),
    |at, text| format!(r#"time="2026-03-04T10:00:{at:02}Z" level=info msg="{text}""#),
    |at, text| format!(r#"{{"ts":17726184{at:02},"msg":"{text}"}}"#),
];

#[test]
fn a_lost_line_break_changes_no_verdict() {
    for layout in LAYOUTS {
        for (last, expected) in [
            ((30, FAILED), Violated),
            ((30, "work"), Possible),
            ((15, "work"), NotSeen),
        ] {
            let lines = [(0, ATTEMPT), (1, ACQUIRED), (2, "work"), (3, "work"), last];
            for (kept, lost) in [(0..5, 0), (0..5, 1), (0..5, 2), (0..5, 3), (1..2, 1)] {
                let is_kept = |index: &usize| kept.contains(index) || *index == 4;
                let log = String::from_iter((0..5).filter(is_kept).map(|index| {
                    layout(lines[index].0, lines[index].1) + if index == lost { "" } else { "\n" }
                }));
                let history = files(&[("a", &log), ("b", &layout(20, ACQUIRED))]);
                assert_eq!(verdict(&history), expected, "{log}");
            }
        }
    }
}

#[test]
fn lines_that_a_space_or_a_longer_prefix_joins_are_two() {
    for log in [
        format!("{} {}", klog(1, ACQUIRED), klog(30, FAILED)),
        format!("{} {}", python(1, ACQUIRED), python(30, FAILED)),
        format!(
            "[pod/a/c] {}[pod/other/c] {}",
            klog(1, ACQUIRED),
            klog(30, ACQUIRED)
        ),
    ] {
        let history = read(&log).unwrap();
        let locks = [0, 1].map(|event| history.event(event).lock.unwrap());
        assert_eq!(locks, ["ns/job"; 2], "{log}");
    }
    let log = "time=2026-03-04T10:00:01Z pod=a event=request path=/healthtime=2026-03-04T10:00:05Z pod=b event=locked";
    let history = read_mapped(log, "op=event,client=pod,start=time,hold=locked").unwrap();
    assert_eq!(history.event(0).client, "b");
}

#[test]
fn a_quoted_time_begins_no_line() {
    for text in [
        "next run at 2026-03-04T10:00:50.000+01:00 or later",
        "wrote backup-2026-03-04T10:00:50.000+01:00 to disk",
        "wrote backup2026-03-04T10:00:50.000+01:00 to disk",
        "due=\"2026-03-04 10:00:50,000\" late=no",
        "endtime=\"2026-03-04T10:00:50Z\" late=no",
        "upstream: 2026-03-04T10:00:50Z\tERROR disk",
    ] {
        for layout in &LAYOUTS[..7] {
            let log = format!("{}\n{}", layout(1, ACQUIRED), layout(2, text));
            let history = files(&[("a", &log), ("b", &layout(20, ACQUIRED))]);
            assert_eq!(verdict(&history), NotSeen, "{log}");
        }
    }
    let log = "time=2026-03-04T10:00:01Z op=read result=ok client=A endtime=2026-03-04T10:00:02Z version=1";
    assert_eq!(read_mapped(log, "start=time,end=endtime").unwrap().len(), 1);
}

#[test]
fn a_time_field_inside_a_message_is_not_the_time_of_its_line() {
    let json = LAYOUTS[8];
    for quoted in [
        "time=2026-03-04T10:00:05Z",
        r#"{\"time\":\"2026-03-04T10:00:05Z\"}"#,
    ] {
        let log = format!(
            "{}\n{}",
            json(1, ACQUIRED),
            json(30, &format!("the body of the hook is {quoted}"))
        );
        let history = files(&[("a", &log), ("b", &json(20, ACQUIRED))]);
        assert_eq!(verdict(&history), Possible, "{log}");
    }
}

#[test]
fn what_cannot_be_separated_is_refused() {
    let json = LAYOUTS[8];
    let time_last = |at, text| format!(r#"level=info msg="{text}" time=2026-03-04T10:00:{at}Z"#);
    for (log, cause) in [
        (
            time_last(10, ACQUIRED) + &time_last(30, FAILED),
            "runs into the next",
        ),
        (
            klog(1, ACQUIRED) + &python(30, FAILED),
            "runs into the next",
        ),
        (
            klog(1, ACQUIRED) + "goroutine 7 [running]:",
            "Restore the line break",
        ),
        (
            klog(1, ACQUIRED) + &json(2, "work"),
            "Restore the line break",
        ),
        (
            json(1, "work")[..20].to_owned() + &json(2, ACQUIRED),
            "cut off",
        ),
    ] {
        let error = read(format!("{}\n{log}", klog(0, ATTEMPT))).unwrap_err();
        assert!(error.message.contains(cause), "{error}");
        assert_eq!(error.place.unwrap().line, 2);
    }
    let cut_off = klog(1, "successfully acquired lease ns/a") + &klog(2, "work");
    assert!(
        read(format!(
            "{}\n{cut_off}",
            klog(0, &ATTEMPT.replace("ns/", "ns/a"))
        ))
        .is_err()
    );
    for suffix in ["s", "-backup"] {
        let other = klog(2, &format!("{ACQUIRED}{suffix}"));
        assert_eq!(
            verdict(&files(&[("a", &klog(1, ACQUIRED)), ("b", &other)])),
            NotSeen
        );
    }
    let jepsen = read("0 :invoke :acquire nil\n0 :ok :acquire nil1 :invoke :acquire nil");
    assert!(jepsen.unwrap_err().message.contains("runs into the next"));
}
