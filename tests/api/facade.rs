//! The documented API, used as a downstream test would use it.

use std::assert_matches;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use fencepost::Property::{DuplicateEffect, GrantOverlap, LostUpdate, StuckLock};
use fencepost::{Checker, ErrorKind, Property, Report, TraceFormat, Verdict};

fn guide(fencing: &str) -> Checker {
    Checker::from_catalogue("study-guide")
        .unwrap()
        .set("resource.fencing", fencing)
        .set("lock.ttl", 4)
}

/// Two clients that each call one operation with this body, once.
fn lock(body: &str, variants: &str) -> Checker {
    let text = format!(
        "name = 'lock'
[service.lock]
code = '''
state
  owner: grant
  waiters: queue of client at most 1
operation enter
  refuse if caller in waiters
  {body}
  owner = caller for 2
'''
[client.worker]
copies = 2
code = '''
wait any
enter: lock.enter
       stop
'''
{variants}"
    );
    Checker::from_toml("lock.toml", &text)
        .unwrap()
        .property(GrantOverlap)
}

fn panic_message<T>(assertion: impl FnOnce() -> T) -> Option<String> {
    let payload = catch_unwind(AssertUnwindSafe(assertion)).err()?;
    Some(*payload.downcast().unwrap())
}

/// Whether `assert_proved`, `assert_holds` and `assert_violated` pass.
fn accepted(report: &Report, property: Property) -> [bool; 3] {
    [
        panic_message(|| report.assert_proved(property)),
        panic_message(|| report.assert_holds(property)),
        panic_message(|| report.assert_violated(property)),
    ]
    .map(|message| message.is_none())
}

#[test]
fn assertions_distinguish_proofs_bounded_proofs_and_violations() {
    let bounded = guide("reads").set("adversary.pauses", "{ count = 1, length = 6 }");
    for (checker, expected) in [
        (guide("reads").threads(2), [true, true, false]),
        (bounded, [false, true, false]),
        (guide("off"), [false, false, true]),
    ] {
        let report = checker.property(LostUpdate).run().unwrap();
        assert_eq!(accepted(&report, LostUpdate), expected, "{report}");
        assert_eq!(report.passed(), expected[1]);
    }
}

#[test]
fn no_assertion_passes_after_a_limit() {
    let checker = || guide("reads").set("lock.ttl", 1000);
    for checker in [
        checker().max_states(5),
        checker().max_memory(1),
        checker().timeout(Duration::ZERO),
        checker().cancel_on(Arc::new(true.into())),
    ] {
        let report = checker.run().unwrap();
        assert_matches!(report.verdict(LostUpdate), Verdict::Unknown(_));
        assert_eq!(accepted(&report, LostUpdate), [false; 3]);
        assert!(panic_message(|| report.assert_passed()).is_some());
    }
}

#[test]
fn no_assertion_passes_on_an_unchecked_property() {
    let report = guide("reads").property(GrantOverlap).run().unwrap();
    for property in [LostUpdate, DuplicateEffect] {
        assert_matches!(report.verdict(property), Verdict::NotChecked(_));
        assert_eq!(accepted(&report, property), [false; 3]);
    }
}

#[test]
fn no_assertion_passes_on_a_vacuous_proof() {
    let report = lock("refuse if owner is nobody", "").run().unwrap();
    assert_matches!(report.verdict(GrantOverlap), Verdict::Vacuous(_));
    assert_eq!(accepted(&report, GrantOverlap), [false; 3]);
    assert!(!report.passed());
}

#[test]
fn variants_are_compared_with_their_expectations() {
    let variant = |verdict| {
        format!("[[variant]]\nname = '{verdict}'\nexpect = {{ grant-overlap = '{verdict}' }}\n")
    };
    let checker = lock("", &(variant("violated") + &variant("proved")));
    let reports = checker.run_variants().unwrap();
    assert!(
        reports
            .iter()
            .filter_map(Report::variant)
            .eq(checker.variants())
    );
    assert!(reports.iter().map(Report::passed).eq([true, false]));
    let error = checker.variant("proved").run_variants().unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Input);
}

#[test]
fn errors_have_a_kind_and_name_their_cause() {
    use ErrorKind::{Input, NotApplicable, Runtime};
    for (checker, kind, text) in [
        (Checker::from_file("missing.toml"), Input, "missing.toml"),
        (Checker::from_catalogue("redlok"), Input, "redlock"),
        (
            Checker::from_toml("a.toml", "\u{1b}[31m"),
            Input,
            "a.toml:1",
        ),
        (Ok(guide("of")), Input, "off"),
        (Ok(guide("on").variant("absent")), Input, "absent"),
        (Ok(guide("on").threads(0)), Input, "threads"),
        (
            Ok(guide("on").property(DuplicateEffect)),
            NotApplicable,
            "duplicate-effect",
        ),
        (Ok(lock("push caller to waiters", "")), Runtime, "waiters"),
    ] {
        let error = checker.and_then(|it| it.run()).unwrap_err();
        assert_eq!(error.kind(), kind, "{error}");
        let message = Box::<dyn std::error::Error + Send + Sync>::from(error).to_string();
        assert!(
            message.contains(text) && !message.contains('\u{1b}'),
            "{message}"
        );
    }
}

#[test]
fn a_violation_appears_in_the_panic_and_in_every_format() {
    let report = guide("off").property(LostUpdate).run().unwrap();
    let message = panic_message(|| report.assert_holds(LostUpdate)).unwrap();
    assert!(message.starts_with("expected lost-update to hold, but it is violated"));
    assert!(message.contains("1 pause"), "{message}");
    let counterexample = report.assert_violated(LostUpdate);
    assert_eq!(counterexample.cycle_start(), None);
    assert!(counterexample.steps().last().unwrap().contains("write"));
    for (output, marker) in [
        (report.to_json(), "\"violated\""),
        (report.to_junit(), "<failure"),
        (counterexample.render(TraceFormat::Html), "<svg"),
        (report.to_html(), "<svg"),
        (
            counterexample.render(TraceFormat::Mermaid),
            "sequenceDiagram",
        ),
    ] {
        assert!(output.unwrap().contains(marker), "{marker}");
    }
}

#[test]
fn a_liveness_counterexample_ends_in_a_cycle() {
    let checker = guide("off").set("lock.expiry", "never").property(StuckLock);
    let report = checker.run().unwrap();
    let counterexample = report.assert_violated(StuckLock);
    assert!(counterexample.cycle_start().unwrap() < counterexample.steps().len());
}

#[test]
fn a_report_has_the_checked_fix() {
    let checker = Checker::from_catalogue("study-guide").unwrap();
    let text = checker
        .set("resource.fencing", "off")
        .run()
        .unwrap()
        .to_string();
    assert!(text.contains("`--fencing reads` (checked)"), "{text}");
}
