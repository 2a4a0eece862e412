//! Each further check can fail a configuration whose verdicts pass.

use fencepost_loader::{ModelFile, Override, SingleFault};
use fencepost_search::{Fast, Limits};
use fencepost_semantics::property::Property;

use crate::{Backend, Conclusion, Decided, Options, Session, Status};

/// Decides a configuration, after asserting that its verdicts alone would pass.
fn decided(file: &ModelFile, options: &Options) -> Decided {
    let plan = options.plan(&[file]).unwrap().all.remove(0);
    let mut session = Session::new(Backend::Fast(Fast::default()), &Limits::default());
    let verdicts = session.check_one((*plan).clone(), None).unwrap();
    assert_eq!(verdicts.worst_status(), Conclusion::Holds);
    session.decide(verdicts, None).unwrap()
}

fn lease_with_sql(settings: &[&str]) -> Decided {
    let settings = ["resource.storage=sql"].iter().chain(settings);
    let options = Options {
        set: settings
            .map(|text| Override::parse(text).unwrap())
            .collect(),
        ends_after_failure: true,
        ..Options::default()
    };
    decided(&fencepost_catalogue::get("lease").unwrap(), &options)
}

#[test]
#[ignore = "slow"]
fn a_single_fault_that_loses_an_update_fails_a_check_without_faults() {
    let check = lease_with_sql(&["pause=0"]);
    assert_eq!(check.conclusion(), Conclusion::Fails);
    assert_eq!(
        check.deciding_row().unwrap().fault,
        Some(SingleFault::Pause)
    );
}

#[test]
#[ignore = "slow"]
fn a_table_without_a_harm_keeps_the_pass() {
    let check = lease_with_sql(&["resource.fencing=cas"]);
    assert_eq!(check.conclusion(), Conclusion::Holds);
    assert_eq!(
        check.deciding_table().unwrap().rows.len(),
        SingleFault::ROWS.len()
    );
}

/// With a lease of two seconds, every token can be replaced before its write, so the data is safe but no work finishes.
#[test]
#[ignore = "slow"]
fn work_that_stops_without_any_fault_fails_a_check_of_one_fault() {
    let check = lease_with_sql(&["resource.fencing=issued", "ttl=2s", "only-fault=crash"]);
    assert_eq!(check.conclusion(), Conclusion::Fails);
    assert_eq!(check.as_asked().worst_status(), Conclusion::Holds);
    assert!(
        check
            .properties()
            .any(|row| row.check().is_progress() && row.status == Status::Violated)
    );
}

/// The model accepts `false-rejection`, but the second write of each job is refused even without a rival.
#[test]
fn an_accepted_rejection_of_a_lone_client_fails_if_warnings_are_denied() {
    let text = include_str!("../../../../../tests/cli/models/accepted-second-write.toml");
    let options = Options {
        deny_warnings: true,
        ..Options::default()
    };
    let check = decided(&ModelFile::parse("model.toml", text).unwrap(), &options);
    assert_eq!(
        check.lone_refusal().unwrap().id,
        Property::FalseRejection.into()
    );
    assert!(check.fails_by_warnings());
}
