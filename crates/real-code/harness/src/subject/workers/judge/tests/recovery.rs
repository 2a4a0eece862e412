//! The limits of the rules for what a worker does after a fault.

use super::*;

#[test]
fn an_exit_counts_if_only_the_fault_explains_it() {
    let start = format!("0 A reports-errors; {A_HOLDS}");
    for (steps, name) in [
        ("9 A reset; 9 A fails", "fatal-exit"),
        ("9 A reset; 9 A exits", "fatal-exit"),
        ("9 B reset; 9 B reports-errors; 9 B exits", "fatal-exit"),
        ("9 A reset; 9 A fails|600 A exits", "fatal-exit"),
        ("9 A reset; 9 A fails|600 B fails", ""),
        ("9 A crash; 9 A fails", ""),
        ("9 A shutdown; 9 A exits", ""),
        ("9 A yield; 9 A exits", ""),
        // Nothing shows that the caller could not have caught it.
        ("9 B reset; 9 B fails", ""),
    ] {
        assert_names(
            "lingering",
            &format!("{start}; {steps}"),
            "worker-exit",
            name,
        );
    }
}

const RELEASE: &str = "600 A drops; 600 A deletes";
const B_IS_LATE: &str = "2601 B sets 2000; 2601 B holds";

#[test]
fn a_wait_for_a_free_lock_counts_unless_a_backoff_explains_it() {
    let slow_poll = "0 B tries; 1000 B tries";
    for (setup, fault, control, name) in [
        ("", "0 B lose-request", "", "needless-wait"),
        ("", "0 B lose-request", slow_poll, ""),
        ("", "0 B partition 1400", "", ""),
        ("", "0 B clock-jump-back", "", ""),
        ("", "0 B restart-empty", "", ""),
        ("unobserved", "0 B lose-request", "", ""),
    ] {
        let steps = format!("{A_HOLDS}; {fault}; {RELEASE}; {B_IS_LATE}|{control}");
        assert_names(setup, &steps, "idle-lock", name);
    }
    for (polls, name) in [("1900 B tries", ""), ("0 B tries", "needless-wait")] {
        let steps = format!(
            "{A_HOLDS}; 0 A crash; 0 A drops; 0 A fails; {polls}; 2001 A expires; 4000 B sets 2000; 4000 B holds"
        );
        assert_names("", &steps, "idle-lock", name);
    }
}

#[test]
fn a_waiter_may_wait_out_its_own_grant_only_if_it_cannot_know_of_it() {
    for (fault, name) in [
        ("delay-until-drop 601", "needless-wait"),
        ("lose-reply", ""),
    ] {
        let steps = format!(
            "{A_HOLDS}; 0 B {fault}; {RELEASE}; 601 B sets 2000; 650 B tries; 2601 B holds"
        );
        assert_names("", &steps, "idle-lock", name);
    }
}

#[test]
fn a_missed_release_needs_no_key() {
    for (after, name) in [("B waits", "needless-wait"), ("B tries", "")] {
        let steps =
            format!("{A_HOLDS}; 0 B delay-until-drop 601; {RELEASE}; 900 {after}; {B_IS_LATE}");
        assert_names("unobserved", &steps, "idle-lock", name);
    }
}

#[test]
fn a_run_judges_only_the_properties_whose_rules_apply_to_it() {
    let Arguments { options } = Arguments::parse_from(["test", "--", "worker"]);
    let schedule = Schedule::without_faults(options.workloads().remove(0));
    let renewals = "growing-lease renewal-margin";
    let working = "unexpected-error unfinished-work slow-handover waiting-cost";
    for (step, expected) in [
        ("9 A asks", "slow-handover worker-exit idle-lock"),
        (
            "9 A yield",
            &format!("slow-handover worker-exit idle-lock {renewals}"),
        ),
        ("9 A reset", &format!("{working} {renewals}")),
        ("9 A clock-jump", &format!("{working} idle-lock {renewals}")),
    ] {
        let mut record = Record::default();
        play(step, &mut Ledger::new(None, 1, options.lease), &mut record);
        let judge = Judge {
            settings: Settings::new(&options, &schedule),
            traits: &Traits::default(),
            schedule: &schedule,
            record: &record,
        };
        let unjudged = Property::all().filter(|it| {
            judge
                .why_not_judged(*it, &Observations::default())
                .is_some()
        });
        assert_eq!(
            Vec::from_iter(unjudged.map(Property::name)).join(" "),
            expected
        );
    }
}
