//! `[[limit]]`: its warnings, its errors, and the limits of the catalogue.

use fencepost_loader::{ModelFile, Override};

use super::catalogue_claims::{file, rows, text};
use super::margin::{MODEL, run_on};
use crate::process::{fencepost, stderr, stdout};

fn with_limit(keys: &str) -> String {
    format!("{MODEL}[[limit]]\n{keys}\n")
}

fn is_broken(file: &ModelFile, variant: Option<&str>, settings: &str) -> bool {
    let overrides = Vec::from_iter(
        settings
            .split_whitespace()
            .map(|it| Override::parse(it).unwrap()),
    );
    !file
        .model(variant, &overrides)
        .unwrap()
        .broken_limits
        .is_empty()
}

#[test]
fn a_rule_compares_exactly() {
    for (rule, settings, expected) in [
        ("1s <= ttl <= 3s", "", false),
        ("1s <= ttl < 3s", "", true),
        ("1s <= ttl <= 3s", "ttl=999ms", true),
        ("1s <= ttl <= 3s", "ttl=999ms limit=[]", false),
        ("ttl > 1.2 * work", "work=2.5s", true),
        ("ttl >= 1.2 * work", "work=2.5s", false),
        ("work = 1s", "", false),
        ("work = 1s", "work=2s", true),
        (
            "work = 1s",
            "client.worker.copies=[{name='A',work='1s'},{name='B',work='2s'}]",
            true,
        ),
        // A rule without a value is a warning too.
        ("work / (ttl - 2s) <= 1", "ttl=2s", true),
    ] {
        let file = ModelFile::parse("lease", &with_limit(&format!("rule = '{rule}'"))).unwrap();
        assert_eq!(
            is_broken(&file, None, settings),
            expected,
            "{rule}: {settings}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_broken_limit_warns_once_and_keeps_the_exit_code() {
    let model = with_limit("rule = 'ttl<=3s'\nreason = 'capped'");
    for command in [
        "check MODEL --set ttl=4s",
        "check MODEL --set ttl=4s --format json",
        "margin MODEL pause --set ttl=4s",
        "margin MODEL ttl",
        "sweep MODEL work=1s..2s --set ttl=4s",
        "sweep MODEL ttl=3s..4s",
    ] {
        let (code, text) = run_on(&model, &format!("{command} --property belief-overlap"));
        assert_eq!(
            (code, text.matches("capped").count()),
            (0, 1),
            "{command}: {text}"
        );
    }
}

#[test]
fn an_export_warns_on_standard_error() {
    let output = fencepost(&[
        "export",
        "--format=promela",
        "dynamodb-lock-client",
        "--set",
        "heartbeat=2",
    ]);
    let warning = "`2 * heartbeat <= lease` is broken by heartbeat = 2, lease = 3";
    assert!(
        output.status.success() && stderr(&output).contains(warning),
        "{}",
        stderr(&output)
    );
    assert!(!stdout(&output).contains(warning));
}

#[test]
fn an_invalid_limit_has_one_error() {
    for (keys, cause) in [
        ("reason = 'capped'", "`rule`"),
        ("rule = 'ttl'", "expected a comparison"),
        ("rule = 'ttl => 1s'", "expected a comparison"),
        ("rule = 'ttl <'", "a number or a parameter is missing"),
        ("rule = 'tll < 5s'", "did you mean `ttl`"),
        ("rule = '1s < 5s'", "does not mention any parameter"),
        ("rule = 'ttl < 5'", "in 3 s < 5, one side has no unit"),
        ("rule = 'ttl < 5s'\nwhen = 'work'", "`true` or `false`"),
    ] {
        let (code, text) = run_on(&with_limit(keys), "check MODEL");
        assert!(code == 2 && text.contains(cause), "{keys}: {text}");
        assert_eq!(text.matches("error:").count(), 1, "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn the_catalogue_meets_its_limits_and_warns_beyond_them() {
    for row in rows() {
        let file = file(text(&row, "model"));
        for variant in &file.variants {
            assert!(
                !is_broken(file, Some(&variant.name), ""),
                "{}: {}",
                file.name,
                variant.name
            );
        }
    }
    for (model, within, beyond) in [
        ("consul", "lock-delay=60s", "lock-delay=92s"),
        (
            "kubernetes-lease",
            "renew-deadline=2.5s",
            "renew-deadline=2.4s",
        ),
        ("hazelcast-fenced-lock", "ttl=4h", "ttl=19000s"),
        ("patroni", "retry-timeout=3s", "retry-timeout=2s"),
        ("shedlock", "at-most=20s", "at-most=20s keep-alive=true"),
        ("zookeeper", "session=46s tick-time=3s", "session=46s"),
    ] {
        let found = [within, beyond].map(|it| is_broken(file(model), Some("defaults"), it));
        assert_eq!(found, [false, true], "{model}");
    }
}
