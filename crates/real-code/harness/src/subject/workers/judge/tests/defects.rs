//! The simplest run that shows each defect. A new defect does not compile without one.

use clap::ValueEnum;

use super::*;

#[test]
fn each_defect_is_named_in_a_run_that_shows_it() {
    let spin = "0 B is-refused;".repeat(100);
    let leak = "0 B connects 1; 100 B connects 2; 200 B connects 3; 300 B connects 4; 400 B waits";
    for defect in Defect::value_variants() {
        let (setup, property, steps): (_, _, &str) = match defect {
            // `with_servers::copy_recovery` has those of an application.
            Defect::CrashLoop | Defect::StalledCopy | Defect::UnexpectedExit => continue,
            // It needs the text of requests, which `with_servers::owner_values` has.
            Defect::SharedOwner => continue,
            Defect::SkippedCleanup => (
                "",
                "stuck-lock",
                "0 A sets; 0 A holds; 0 A work-error; 0 A drops; 12000 B tries|0 A sets; 0 A holds; 600 A drops; 600 A deletes; 600 B sets; 600 B holds; 900 B drops; 900 B deletes",
            ),
            Defect::SkippedRelease => (
                "",
                "unreleased-lock",
                &format!(
                    "{A_HOLDS}; 0 A work-error; 0 A drops; {B_TAKES_OVER}|{A_HOLDS}; 600 A drops; 600 A deletes; 600 B sets 2000; 600 B holds"
                ),
            ),
            Defect::HungWork => (
                "working",
                "unfinished-work",
                "0 A sets; 0 A holds; 12000 B tries",
            ),
            Defect::AssumedGrant => ("", "hold-without-grant", "0 A is-refused; 0 A holds"),
            Defect::ErrorAsGrant => ("", "hold-without-grant", "0 A lose-request; 0 A holds"),
            Defect::EarlyTakeover => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 9 B sets 2000; 9 B holds"),
            ),
            Defect::ShortLease => ("", "short-lease", "0 A sets 1000; 0 A holds"),
            Defect::LateGrant => (
                "fixed",
                "hold-after-expiry",
                "0 A sets 2000; 2001 A expires; 5000 A holds",
            ),
            Defect::LateRenewal => (
                "fixed",
                "unlocked-write",
                &format!("{A_HOLDS}; 600 A sets 2000; 2601 A expires; 5600 A writes A"),
            ),
            Defect::RefusedRenewal => (
                "",
                "belief-overlap",
                &format!(
                    "{A_HOLDS}; 0 A pause 5000; {B_TAKES_OVER}; 5000 A is-refused; 6000 A drops"
                ),
            ),
            Defect::FailedRenewal => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 700 A reset; {B_TAKES_OVER}"),
            ),
            Defect::HungRenewal => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 700 A delay 5000; {B_TAKES_OVER}"),
            ),
            Defect::MissedRenewal => ("", "belief-overlap", &format!("{A_HOLDS}; {B_TAKES_OVER}")),
            Defect::UncheckedRenewal => (
                "",
                "regrant-while-holding",
                &format!("{A_HOLDS}; {B_TAKES_OVER}; 2200 A sets 2000"),
            ),
            Defect::UnwatchedSession => (
                "fixed",
                "belief-overlap",
                "0 A locks; 0 A holds; 9 A is-disconnected; 9 B locks; 9 B holds; 5000 A drops",
            ),
            Defect::UnwatchedKey => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 9 A is-forgotten; 9 B locks; 9 B holds; 5000 A drops"),
            ),
            Defect::WallClock => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 9 B clock-jump; 9 B sets 2000; 9 B holds"),
            ),
            Defect::UncheckedRelease => (
                "",
                "foreign-release",
                &format!("{A_HOLDS}; 600 A drops; {B_TAKES_OVER}; 2200 A deletes"),
            ),
            Defect::EarlyRelease => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 9 A deletes; 9 B locks; 9 B holds"),
            ),
            Defect::FailedRelease => (
                "",
                "unreleased-lock",
                &format!("{A_HOLDS}; 600 A drops; 600 A is-refused; {B_TAKES_OVER}"),
            ),
            Defect::LeakedGrant => (
                "lingering",
                "leaked-lock",
                &format!("{A_HOLDS}; 600 A drops; 11000 A sets 2000"),
            ),
            Defect::UnclaimedGrant => (
                "lingering",
                "leaked-lock",
                "0 A locks; 0 A cancel; 12000 A waits",
            ),
            Defect::NoExpiry => (
                "",
                "stuck-lock",
                "0 A sets; 0 A crash; 0 A fails; 12000 B asks",
            ),
            Defect::StalledWaiter => (
                "",
                "stuck-lock",
                &format!("{A_HOLDS}; 600 A drops; 600 A deletes; 12600 B waits"),
            ),
            Defect::AbandonedWork => (
                "working extending",
                "unfinished-work",
                &format!("{A_HOLDS}; 1800 A drops"),
            ),
            Defect::LostGrant => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 9 A is-forgotten; 9 B locks; 9 B holds"),
            ),
            Defect::UnreplicatedGrant => (
                "",
                "belief-overlap",
                &format!("{A_HOLDS}; 9 A misses-failover; 9 A is-forgotten; 9 B locks; 9 B holds"),
            ),
            Defect::NoReconnect => ("", "stuck-lock", "0 A misses-failover; 12000 A is-refused"),
            Defect::SharedGrant => ("", "belief-overlap", &format!("{A_HOLDS}; 9 A2 holds")),
            Defect::AcquireError => (
                "",
                "unexpected-error",
                &format!("{A_HOLDS}; 9 B raises acquire"),
            ),
            Defect::ReleaseError => (
                "",
                "unexpected-error",
                &format!("{A_HOLDS}; 600 A writes A; 600 A drops; 600 A raises release"),
            ),
            Defect::SpinningWaiter => ("", "waiting-cost", &format!("{A_HOLDS}; {spin}")),
            Defect::LeakedConnection => ("", "waiting-cost", &format!("{A_HOLDS}; {leak}|{leak}")),
            Defect::FatalExit => (
                "",
                "worker-exit",
                &format!("0 A reports-errors; {A_HOLDS}; 9 A reset; 9 A fails"),
            ),
            Defect::NeedlessWait => (
                "",
                "idle-lock",
                "0 A lose-request; 2000 A sets 2000; 2000 A holds",
            ),
            // It renames what other rules find in a second round, which `with_servers::recovery` tests.
            Defect::FailedReuse => continue,
            Defect::UnretriedError => (
                "working",
                "unfinished-work",
                &format!("{A_HOLDS}; 700 A error-reply; 700 A drops"),
            ),
            Defect::UnretriedRelease => (
                "",
                "unreleased-lock",
                &format!(
                    "{A_HOLDS}; 600 A drops; 600 A error-reply; 600 A is-refused; {B_TAKES_OVER}"
                ),
            ),
            Defect::NoRelease => (
                "",
                "unreleased-lock",
                &format!("{A_HOLDS}; 600 A drops; {B_TAKES_OVER}"),
            ),
        };
        let cause = if *defect == Defect::UnwatchedKey {
            "+lost-grant"
        } else {
            ""
        };
        assert_names(setup, steps, property, &format!("{defect}{cause}"));
    }
}
