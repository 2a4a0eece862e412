//! A violation fails the check, unless the user accepts it or it is harmless.

use super::fixtures::{assert_check, model, named};
use crate::process::{check_text, directory_with, field, run, run_in, shows, stdout};

const LINE: &str = r#"accept = ["stale-overwrite", "false-rejection"]"#;

fn accepting(name: &str) -> String {
    format!("{LINE}\n{}", named(name))
}

#[test]
fn no_proof_excuses_a_broken_fence() {
    for (name, property, repair) in [
        ("second-write", "false-rejection", "strict=false"),
        ("zombie-append", "stale-overwrite", "records=true"),
    ] {
        let text = named(name);
        let report = shows(&check_text(&text, &[]), 1, &[property, repair]);
        assert!(!report.contains("accept ="), "{report}");
        shows(
            &check_text(&text, &["--set", repair, "--deny-warnings"]),
            0,
            &[],
        );
    }
    let strict = "check strict-two-writes --set adversary.pauses=none";
    shows(&run(strict), 1, &["FAILED (violated: false-rejection"]);
    shows(&run(&format!("{strict} --fencing on")), 0, &[]);
    shows(
        &run("check --fencing writes"),
        0,
        &["the model accepts lost-update"],
    );
}

#[test]
fn a_version_column_passes() {
    for name in ["version-column", "own-version-column", "increment"] {
        let reason = "The check passes because no update is lost";
        assert_check(&named(name), 0, &["stale-overwrite tolerated", reason]);
    }
    assert_check(&accepting("version-column"), 0, &["the model accepts"]);
}

#[test]
fn a_version_column_passes_in_the_short_form() {
    let client = |name| {
        format!("[[client]]\nname = '{name}'\nprogram = ['acquire', 'read', 'write', 'release']\n")
    };
    let text = format!(
        "name = 'm'\n[lock]\nservers = 1\nttl = 8\ntoken = 'counter'\n{}{}\
         [resource]\nfencing = 'cas'\n[adversary]\npauses = 'any'\n",
        client("A"),
        client("B")
    );
    assert_check(&text, 0, &["stale-overwrite tolerated"]);
}

#[test]
fn a_required_or_named_property_is_never_harmless() {
    let text = named("own-version-column");
    for property in ["stale-overwrite", "false-rejection"] {
        let failure = format!("FAILED (violated: {property})");
        let names = format!("lost-update,{property}");
        shows(&check_text(&text, &["--property", &names]), 1, &[&failure]);
        let listed = format!("require = ['lost-update', '{property}']\n{text}");
        assert_check(&listed, 1, &[&failure]);
    }
    let by_name = ["--property", "stale-overwrite"];
    shows(&check_text(&accepting("version-column"), &by_name), 1, &[]);
}

#[test]
fn a_stale_write_is_harmless_only_after_a_proof_that_no_update_is_lost() {
    let text = named("own-version-column");
    let blind_too = text
        .replace("  version: counter", "  note:    data\n  version: counter")
        .replace("  write row", "  write row\n  write note blind");
    for broken in [
        text.replace("write row", "write row blind"),
        blind_too,
        text.replace("  raise version\n", ""),
        text.replace("  refuse unless seen is version\n", ""),
    ] {
        assert_ne!(broken, text);
        assert_check(&broken, 1, &["stale-overwrite violated"]);
    }
    let cut_off = check_text(&text, &["--max-states", "1000"]);
    assert_ne!(cut_off.status.code(), Some(0));
    let unfenced = check_text(&accepting("version-column"), &["--fencing", "off"]);
    shows(&unfenced, 1, &["FAILED (violated: lost-update"]);
}

#[test]
fn a_fence_for_blind_writes_must_not_refuse_the_current_holder() {
    let text = model("soundness/fence-of-another-key");
    assert_check(&text, 1, &["FAILED (violated: false-rejection"]);
}

#[test]
fn a_harmless_violation_hides_no_other() {
    let text = named("own-version-column").replace("caller for 5", "caller");
    let stolen = text.replace("  refuse unless owner is nobody\n", "");
    assert_check(&stolen, 1, &["FAILED (violated: grant-overlap"]);
}

#[test]
fn a_refusal_that_a_lone_client_meets_is_not_harmless() {
    let twice = named("two-puts");
    let once = twice.replace("  finish:  store.write(loaded)\n", "");
    for (text, code) in [(&once, 0), (&twice, 1)] {
        let fix = field(&stdout(&check_text(text, &[])), "Fix").unwrap();
        assert!(!fix.contains("--accept"), "{fix}");
        shows(
            &check_text(text, &["--fencing", "if-match-nonce"]),
            code,
            &[],
        );
    }
}

#[test]
#[ignore = "slow"]
fn every_search_tolerates_a_harmless_violation() {
    let text = named("own-version-column");
    let timed = (text.replace("for 5", "for 5s"))
        .replace("[adversary]", "[time]\nstep = '100ms'\n[adversary]");
    let unpaused = text.replace("pauses = \"any\"", "pauses = \"none\"");
    let files = [
        ("m.toml", &*text),
        ("timed.toml", &timed),
        ("unpaused.toml", &unpaused),
    ];
    let directory = directory_with(&files);
    let run = |line: &str| run_in(&directory, line);
    for file in ["m.toml", "timed.toml"] {
        shows(&run(&format!("check {file}")), 0, &[]);
        let margin = stdout(&run(&format!("margin {file} pause")));
        assert!(
            margin.contains("MARGIN") && !margin.contains("violated from"),
            "{margin}"
        );
    }
    let tried = shows(&run("check unpaused.toml --try-faults"), 0, &[]);
    assert!(!tried.contains("breaks stale-overwrite"), "{tried}");
    let sweep = run("sweep client.worker.copies=2..2 m.toml");
    shows(&sweep, 0, &["stale-overwrite is tolerated"]);
}

#[test]
#[ignore = "slow"]
fn every_command_honours_an_accepted_violation() {
    let directory = directory_with(&[("m.toml", &accepting("version-column"))]);
    let run = |line| run_in(&directory, line);
    let report = shows(&run("check m.toml --try-faults"), 0, &[]);
    assert!(!report.contains("already violated"), "{report}");
    shows(&run("check m.toml --max-states 500"), 3, &[]);
    run("check m.toml --property stale-overwrite --trace-format schedule --trace-out s.toml");
    shows(&run("run s.toml"), 0, &[]);
    shows(&run("run s.toml --property stale-overwrite"), 1, &[]);
    shows(&run("check m.toml --save-expect"), 0, &[]);
    let report = shows(&run("check m.toml"), 0, &["safe from lost updates"]);
    assert!(
        !report.contains("STALE") && !report.contains("no fix"),
        "{report}"
    );
}

#[test]
fn an_invalid_acceptance_is_an_error() {
    let text = named("version-column");
    for (value, message) in [
        ("['stale-overwite']", "did you mean `stale-overwrite`"),
        ("'stale-overwrite'", "must be a list"),
        ("[{ properties = ['lost-update'] }]", "when"),
        (
            "[{ properties = ['lost-update'], when = { fence = 'on' } }]",
            "does not have a key `fence`",
        ),
    ] {
        let output = check_text(&format!("accept = {value}\n{text}"), &[]);
        shows(&output, 2, &[message]);
    }
}

#[test]
fn an_idle_leader_behind_a_fence_passes() {
    let fenced = named("lazy-fence");
    assert_check(&fenced, 0, &["belief-without-end tolerated"]);
    let by_name = ["--property", "belief-without-end"];
    let leased = fenced.replace("owner = caller", "owner = caller for 9");
    shows(
        &check_text(&leased, &by_name),
        1,
        &["if no renewal has been confirmed"],
    );

    for rule in ["off", "writes"] {
        let unsafe_data = fenced.replace("\"reads\"", &format!("\"{rule}\""));
        assert_check(
            &unsafe_data,
            1,
            &["lost-update violated", "belief-without-end violated"],
        );
    }
}
