//! Long waits and long paths in `run` and in reports: they take little memory, or get a clear refusal.

use std::process::Output;

use crate::process::{directory_with, run_in, shows, with_file};

/// A reads, and pauses for `ticks`. Its lease ends, B writes, and then A overwrites that.
fn long_pause(ticks: u32) -> String {
    format!(
        r#"model = "study-guide"
path = ["0 A runs acquire", "1 A runs read", "2 A pauses", "10 B runs acquire", "11 B runs read", "12 B runs write",
  "13 B runs release", "{ticks} A resumes", "{ticks} A runs write"]
"#
    )
}

fn run(schedule: &str) -> Output {
    with_file("s.toml", schedule, &["run", "s.toml", "--fencing", "off"])
}

#[test]
fn a_long_wait_has_the_report_of_a_short_one() {
    // Only the longer wait is folded.
    let short = shows(&run(&long_pause(28)), 1, &["violated, tick 28"]);
    let long = shows(&run(&long_pause(98)), 1, &["violated, tick 98"]);
    let without_numbers = |text: &str| text.replace(|message: char| message.is_ascii_digit(), "");
    assert_eq!(without_numbers(&short), without_numbers(&long));
}

#[test]
fn a_deadline_in_a_long_wait_is_missed_at_its_tick() {
    let model = r#"name = "late"
[service.store]
code = """
state
  delay: timer
operation begin
  start delay for 300
"""
[client.A]
code = """
begin: store.begin
wait any
"""
[property]
prompt = { whenever = "store.delay is running and left of store.delay < 200", eventually = "store.delay is over", within = 50 }
"#;
    let schedule = "model = \"m.toml\"\npath = [\"0 A runs begin\", \"1000 time passes\"]\n";
    let directory = directory_with(&[("m.toml", model), ("s.toml", schedule)]);
    // The timer is 199 in tick 101, so the last tick in time is 151.
    let parts = ["violated, tick 152", "From tick 101"];
    shows(&run_in(&directory, "run s.toml"), 1, &parts);
}

#[cfg(target_os = "linux")]
mod memory {
    use super::*;
    use crate::cli::limits::{limited, peak};
    use crate::process::stdout;

    #[test]
    #[ignore = "slow"]
    fn idle_ticks_take_no_memory() {
        let [short, long] = [100, 199_999].map(|ticks| {
            let directory = directory_with(&[("s.toml", &long_pause(ticks))]);
            let file = directory.path().join("s.toml");
            let (peak, printed) = peak(&["run", file.to_str().unwrap(), "--fencing", "off"]);
            assert!(
                printed.contains(&format!("violated, tick {ticks}")),
                "{printed}"
            );
            peak
        });
        assert!(long <= short + 8, "{long} MiB against {short}");
    }

    fn busy_clients(until: &str) -> tempfile::TempDir {
        let schedule = format!(
            r#"model = "kubernetes-lease"
variant = "defaults"
until = "{until}"
client = [{{ name = "A", arrives = 0 }}, {{ name = "B", arrives = "1s" }}]
"#
        );
        directory_with(&[("s.toml", &schedule)])
    }

    #[test]
    #[ignore = "slow"]
    fn a_schedule_of_ten_minutes_runs_unless_memory_is_short() {
        let directory = busy_clients("10m");
        shows(&run_in(&directory, "run s.toml"), 0, &["not violated"]);
        let file = directory.path().join("s.toml");
        let output = limited(300_000, &["run", file.to_str().unwrap()]);
        shows(
            &output,
            2,
            &["the run needs more memory than the system has left"],
        );
    }

    #[test]
    #[ignore = "slow"]
    fn a_report_keeps_the_memory_limit() {
        let directory = tempfile::tempdir().unwrap();
        let report = directory.path().join("r");
        let check = |more: &str| {
            let line = "check --fencing off --set lock.ttl=5000 --property lost-update --threads 1";
            format!("{line} --report {} {more}", report.display())
        };
        let line = check("--set lock.servers=40 --max-memory 200");
        let output = run_in(&directory, &line);
        shows(&output, 2, &["needs more memory than the limit of 200 MiB"]);
        assert!(
            stdout(&output).contains("lost-update"),
            "the verdict is printed"
        );
        let json = std::fs::read_to_string(report.join("report.json")).unwrap();
        assert!(
            json.contains(r#""error": "a report was not written"#),
            "{json}"
        );

        let (peak, _) = peak(&crate::process::words(&check("--max-memory 120")));
        assert!(peak <= 126, "{peak} MiB");
        assert!(report.join("lost-update.itf.json").exists());
    }
}
