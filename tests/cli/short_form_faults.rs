//! The short form takes the faults of the long form.

use crate::process::{check_text, run, shows, stdout};

const SMALL: &str = "--set lock.servers=1 --set lock.ttl=5 --set adversary.pauses=none";

#[test]
#[ignore = "slow"]
fn each_fault_has_its_effect_also_in_the_expanded_file() {
    for (settings, property, code) in [
        ("", "lost-update", 0),
        ("client.A.pace=any", "lost-update", 1),
        ("client.*.pace=any", "lost-update", 1),
        ("network.store.delay=[1,6]", "lost-update", 1),
        ("adversary.crash=1", "stuck-lock", 1),
        ("adversary.worker.crash=1", "stuck-lock", 0),
        ("network.partition=1", "stuck-lock", 1),
        ("network.lock.lost-answers=1", "stuck-lock", 0),
        ("network.lock.loss=1 lock.expiry=never", "stuck-lock", 1),
        ("adversary.lock.restart=1", "double-grant", 0),
        (
            "adversary.lock.restart=1 lock.durable=false",
            "double-grant",
            1,
        ),
        (
            "adversary.restart=1 lock.durable=false resource.fencing=owner",
            "double-grant",
            1,
        ),
    ] {
        let set = String::from_iter(settings.split_whitespace().map(|it| format!(" --set {it}")));
        shows(
            &run(&format!("check {SMALL}{set} --property {property}")),
            code,
            &[],
        );
        let long = stdout(&run(&format!("models study-guide --expanded {SMALL}{set}")));
        shows(&check_text(&long, &["--property", property]), code, &[]);
    }
}

#[test]
fn an_error_points_at_the_setting() {
    for (setting, message) in [
        ("adversary.lok.crash=1", "did you mean `lock`?"),
        ("adversary.crash=often", "`adversary.crash` must be"),
        ("network.loss=1", "so name the service"),
        ("client.A.pace=slow", "`client.A.pace` must be"),
    ] {
        let text = shows(
            &run(&format!("check --set {setting}")),
            2,
            &[setting, message],
        );
        assert!(!text.contains("expanded"), "{text}");
    }
    let both = run("check --set lock.reach=any --set network.lock.acquire.loss=1");
    shows(&both, 2, &["remove one of the two settings"]);
}
