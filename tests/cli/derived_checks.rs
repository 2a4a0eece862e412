//! The table of a storage, fixes and tried faults: their order, their reuse of results, and what is printed before them.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_check::{Backend, Cell, Conclusion, Options, Session};
use fencepost_loader::{ModelFile, Override};
use fencepost_pipeline::Stage;
use fencepost_report::{Invocation, ReportOptions};
use fencepost_search::meter::{End, Purpose};
use fencepost_search::{Fast, Limits};
use serde_json::Value;

use super::timed_search::remove_times;
use crate::process::{run, shows, stdout};

fn with_sql(settings: &[&str]) -> Options {
    let settings = ["resource.storage=sql"].iter().chain(settings);
    Options {
        set: settings
            .map(|text| Override::parse(text).unwrap())
            .collect(),
        ends_after_failure: true,
        ..Options::default()
    }
}

/// Why each search of a check with an SQL database was made, in order.
fn purposes(settings: &[&str], limits: &Limits) -> Vec<Vec<Purpose>> {
    let file = fencepost_catalogue::get("lease").unwrap();
    let start =
        |_: &fencepost_check::Plans| Ok(Session::new(Backend::Fast(Fast::default()), limits));
    let result =
        fencepost_pipeline::check::<()>(&[&file], &with_sql(settings), start, |_, _| Ok(()));
    let (reports, _) = result.unwrap();
    let entries = reports.checks[0].plan.meter.entries().into_iter();
    entries.map(|entry| entry.purposes).collect()
}

fn only_fault(word: &str) -> Purpose {
    Purpose::Fault(format!("only-fault={word}"))
}

#[test]
#[ignore = "slow"]
fn the_table_and_the_conclusion_of_jobs_are_final_before_their_advice() {
    let job = fencepost_loader::jobs::option(&[
        "on message: lock; read a; write a; call mail; unlock".to_owned(),
    ]);
    let options = Options {
        set: vec![job],
        ..Options::default()
    };
    let file = ModelFile::ideal_lock().unwrap();
    for (states, expected) in [(None, Conclusion::Fails), (Some(1), Conclusion::Unknown)] {
        let limits = Limits {
            states,
            ..Limits::default()
        };
        let start =
            |_: &fencepost_check::Plans| Ok(Session::new(Backend::Fast(Fast::default()), &limits));
        let mut stages = Vec::new();
        let result = fencepost_pipeline::check::<()>(&[&file], &options, start, |_, checks| {
            stages.push((
                checks.conclusion(),
                checks.jobs[0].assessment.rows.is_empty(),
            ));
            Ok(())
        });
        result.unwrap();
        stages.dedup();
        assert_eq!(stages, [(expected, false)], "{states:?}");
    }
}

#[test]
fn a_failure_is_shown_before_its_table_and_outlasts_an_interruption() {
    let file = fencepost_catalogue::get("lease").unwrap();
    let stop = Arc::new(AtomicBool::new(false));
    let limits = Limits {
        interrupt: Some(Arc::clone(&stop)),
        ..Limits::default()
    };
    let start =
        |_: &fencepost_check::Plans| Ok(Session::new(Backend::Fast(Fast::default()), &limits));
    let invocation = Invocation {
        program: "fencepost".to_owned(),
        explorer: ([127, 0, 0, 1], 3000).into(),
    };
    let (style, mut parts) = (ReportOptions::plain(invocation), Vec::new());
    let result =
        fencepost_pipeline::check::<()>(&[&file], &with_sql(&[]), start, |stage, checks| {
            stop.store(true, Ordering::Relaxed);
            parts.push(stage.text(checks, true, &style, false));
            Ok(())
        });
    let (reports, _) = result.unwrap();
    assert_eq!(reports.conclusion(), Conclusion::Fails);
    let rows = &reports.checks[0]
        .advice
        .storage
        .table
        .as_ref()
        .unwrap()
        .rows;
    assert_eq!(rows[0].as_it_is, Cell::Undecided);
    assert!(parts[0].contains("<-- lost update"), "{}", parts[0]);
    assert!(
        parts[1].contains("CUT OFF by an interruption"),
        "{}",
        parts[1]
    );
    let whole = stdout(&run("check lease --storage sql"));
    assert!(whole.starts_with(&parts[0]), "{whole}");
}

#[test]
#[ignore = "slow"]
fn the_proof_of_the_rule_and_the_fix_come_before_the_faults() {
    let all = purposes(&[], &Limits::default());
    let mut advice = all.iter().filter(|purposes| !purposes.is_empty());
    assert!(advice.next().unwrap().contains(&Purpose::WorkAlone));
    let first = |purpose| {
        all.iter()
            .position(|purposes| purposes.first() == Some(&purpose))
            .unwrap()
    };
    assert!(first(Purpose::Fix) < first(only_fault("crash")));
}

#[test]
#[ignore = "slow"]
fn the_configured_rule_is_proved_once_and_first_unless_only_the_states_are_limited() {
    let timeout = Limits {
        time: Some(std::time::Duration::from_hours(1)),
        ..Limits::default()
    };
    let states = Limits {
        states: Some(10_000_000),
        ..Limits::default()
    };
    let [timed, unlimited, late] = [timeout, Limits::default(), states]
        .map(|limits| purposes(&["resource.fencing=cas"], &limits));
    assert_eq!(timed[0], [only_fault("none"), Purpose::WorkAlone]);
    assert_eq!(timed, unlimited);
    assert_ne!(late[0], timed[0]);
    assert_eq!(timed.len(), late.len());
}

/// With a lease of two seconds, every token of `issued` can be replaced before its write, so the data is safe but the work gets stuck.
#[test]
fn the_table_of_a_rule_is_shown_before_progress_is_searched_and_claims_no_pass() {
    let file = fencepost_catalogue::get("lease").unwrap();
    let invocation = crate::runs::invocation();
    let style = ReportOptions::plain(invocation.clone());
    for (settings, expected) in [
        (&["resource.fencing=cas"][..], Conclusion::Holds),
        (&["resource.fencing=issued", "ttl=2s"], Conclusion::Fails),
    ] {
        let mut parts = Vec::new();
        let start = |_: &_| Ok(crate::runs::session());
        let result =
            fencepost_pipeline::check::<()>(&[&file], &with_sql(settings), start, |stage, all| {
                let plan = all
                    .early_table
                    .map_or_else(|| &all.models[0].plan, |early| &early.plan);
                let searches = plan.meter.entries();
                let mut asked = searches.iter().flat_map(|search| &search.asked);
                let has_progress = asked.any(|id| fencepost_check::is_progress(*id));
                let text = stage.text(all, true, &style, false);
                parts.push((stage, has_progress, all.conclusion(), text));
                Ok(())
            });
        let (reports, _) = result.unwrap();
        let (Stage::Table, false, Conclusion::Unknown, early) = &parts[0] else {
            panic!("{parts:?}");
        };
        assert_eq!(early.matches("  safe\n").count(), 7, "{early}");
        assert!(!early.to_lowercase().contains("pass"), "{early}");
        assert_eq!(reports.conclusion(), expected);
        let printed = String::from_iter(parts.iter().map(|(.., text)| &**text));
        assert_eq!(printed.matches("The holder crashes").count(), 1);
        assert_eq!(printed, reports.text(&invocation, false).as_str());
    }
}

#[test]
#[ignore = "slow"]
fn a_fix_stays_checked_if_its_short_search_for_progress_is_cut_off() {
    let file = fencepost_catalogue::get("chubby").unwrap();
    let start = |_: &_| Ok(crate::runs::session());
    let result = fencepost_pipeline::check::<()>(&[&file], &with_sql(&[]), start, |_, _| Ok(()));
    let (reports, _) = result.unwrap();
    let mut searches = reports.checks[0].plan.meter.entries().into_iter();
    let progress = searches.find(|search| search.purposes == [Purpose::Fix]);
    assert_eq!(progress.unwrap().end, End::CutOff);
    let text = reports.text(&crate::runs::invocation(), false);
    for part in [
        "`--fencing cas` (checked)",
        "whether the work still finishes",
    ] {
        assert!(text.as_str().contains(part), "{}", text.as_str());
    }
}

#[test]
fn a_small_limit_on_states_goes_to_the_cells_and_is_reported() {
    let output = run("check lease --storage sql --set pause=0 --max-states 2000");
    let parts = [
        "FAILED (it loses an update if the holder pauses)",
        "CUT OFF by the limit of 2000 states",
    ];
    shows(&output, 1, &parts);
}

#[test]
#[ignore = "slow"]
fn a_row_reuses_the_check_of_the_same_model() {
    let all = purposes(&["only-fault=crash"], &Limits::default());
    let is_searched = |word| {
        all.iter()
            .any(|purposes| purposes.contains(&only_fault(word)))
    };
    assert!(!is_searched("crash") && is_searched("pause"));
}

#[test]
#[ignore = "slow"]
fn reports_and_counted_work_do_not_depend_on_the_number_of_threads() {
    for (options, table) in [
        ("lease --storage sql", "single_faults"),
        (
            "--fencing reads --set lock.servers=1 --set lock.ttl=3 --try-faults",
            "tried_faults",
        ),
    ] {
        let [one, three] = [1, 3].map(|threads| {
            let output = run(&format!(
                "check {options} --format json --threads {threads}"
            ));
            let mut report: Value = serde_json::from_slice(&output.stdout).unwrap();
            remove_times(&mut report);
            report
        });
        assert!(!one["runs"][0][table].is_null(), "{one}");
        assert_eq!(one, three, "{options}");
    }
}
