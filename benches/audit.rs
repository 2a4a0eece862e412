//! Measures `fencepost audit` on generated histories in JSON and in free text, and prints a Markdown table.
//!
//! `cargo bench --bench audit -- [EVENTS]...`; by default a million and ten million. The files take 160 MB per million
//! events in the temporary directory. A second table has long logs with few events, which take up to 540 MB.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;
mod figures;

use std::io::{BufWriter, Write};
use std::path::Path;

use fencepost_audit::{Event, Op};

use command::{Fallible, Fencepost, Run};
use figures::{count, rounded};

const CLIENTS: u32 = 16;
const MS: i64 = 1_000_000;
/// A time in 2027.
const START: i64 = 1_800_000_000_000 * MS;
const OPS: [Op; 5] = [Op::Acquire, Op::Read, Op::Renew, Op::Write, Op::Release];
/// One write in this many is based on a replaced version.
const LOST: u32 = 1_000;

/// The log of a controller that leads throughout. Most of its lines are about its work.
struct LongLog {
    name: &'static str,
    lines: u32,
    /// The milliseconds between two lines.
    gap: u64,
    /// One line in this many is about the lock.
    lock_lines: u32,
    is_csv: bool,
}

const LONG_LOGS: [LongLog; 3] = [
    LongLog {
        name: "Ten lines a second, 1% about the lock",
        lines: 5_000_000,
        gap: 100,
        lock_lines: 100,
        is_csv: false,
    },
    LongLog {
        name: "The same, as a collector's CSV",
        lines: 500_000,
        gap: 100,
        lock_lines: 100,
        is_csv: true,
    },
    LongLog {
        name: "A line every 2 s, one election",
        lines: 3_000_000,
        gap: 2_000,
        lock_lines: u32::MAX,
        is_csv: false,
    },
];

#[derive(clap::Parser)]
struct Options {
    /// The number of events of each history
    #[arg(default_values_t = [1_000_000, 10_000_000])]
    events: Vec<u32>,
    #[command(flatten)]
    fencepost: Fencepost,
}

fn main() -> Fallible<()> {
    let options: Options = command::options();
    println!("| Input | Events | Time (s) | Peak MB |\n|---|--:|--:|--:|");
    for events in options.events {
        let row = |input: &str, run: Run| {
            let (events, seconds) = (count(events.into()), rounded(run.seconds));
            println!(
                "| {input} | {events} | {seconds} | {:.0} |",
                run.megabytes()
            );
        };
        row("JSON", audit_json(&options.fencepost, events)?);
        row("client-go's log", audit_text(&options.fencepost, events)?);
    }
    println!("\n| Input | Lines | Time (s) | Peak MB |\n|---|--:|--:|--:|");
    for log in LONG_LOGS {
        let run = audit_long_log(&options.fencepost, &log)?;
        let (lines, seconds) = (count(log.lines.into()), rounded(run.seconds));
        println!(
            "| {} | {lines} | {seconds} | {:.0} |",
            log.name,
            run.megabytes()
        );
    }
    Ok(())
}

/// One audit, whose result is checked.
fn audit_json(fencepost: &Fencepost, events: u32) -> Fallible<Run> {
    let directory = tempfile::tempdir()?;
    let grants = events / u32::try_from(OPS.len())?;
    let mut command = fencepost.command(["audit", "--skew", "5ms", "--format", "json"]);
    for client in 0..CLIENTS {
        let path = directory.path().join(format!("{client}.jsonl"));
        write_log(&path, client, grants)?;
        command.arg(path);
    }
    let run = Run::of(&mut [command])?;
    let report = run.json()?;
    for result in report["properties"].as_array().ok_or("no properties")? {
        let is_seeded = result["name"] == "lost-update";
        if result["violations"] != if is_seeded { grants / LOST } else { 0 } {
            return Err(format!("unexpected result: {result}").into());
        }
    }
    Ok(run)
}

/// Runs one audit of client-go's log, and checks its result. Each line is an event, and the first leader overlaps the second.
fn audit_text(fencepost: &Fencepost, events: u32) -> Fallible<Run> {
    const RENEWED: &str = "Successfully renewed";
    let messages = [
        "Successfully acquired",
        RENEWED,
        RENEWED,
        RENEWED,
        "Failed to renew",
    ];
    let (directory, turns) = (tempfile::tempdir()?, events / 5);
    let mut command = fencepost.command(["audit", "--skew", "1ms", "--format", "json"]);
    for client in 0..CLIENTS {
        let path = directory.path().join(format!("pod-{client}.log"));
        let mut file = BufWriter::new(std::fs::File::create(&path)?);
        for turn in (client..turns).step_by(CLIENTS as usize) {
            for (message, step) in messages.into_iter().zip(0..) {
                let ms = turn * 20 + step * if turn == 0 { 7 } else { 3 };
                let time = klog_time(ms.into());
                writeln!(
                    file,
                    r#"{time}       1 leaderelection.go:272] "{message} lease" lock="shop/orders""#
                )?;
            }
        }
        file.flush()?;
        command.arg(path);
    }
    let run = Run::of(&mut [command])?;
    let report = run.json()?;
    if report["events"] != turns * 5 || report["exit_code"] != 1 {
        return Err(format!("unexpected result: {report}").into());
    }
    Ok(run)
}

/// The leader logs no end, so its term must reach to the last line.
fn audit_long_log(fencepost: &Fencepost, log: &LongLog) -> Fallible<Run> {
    let directory = tempfile::tempdir()?;
    let path = directory.path().join("pod.log");
    let mut file = BufWriter::new(std::fs::File::create(&path)?);
    if log.is_csv {
        writeln!(file, "pod,message")?;
    }
    for index in 0..log.lines {
        let message = match index {
            0 => "leaderelection.go:260] successfully acquired lease shop/orders".to_owned(),
            _ if index % log.lock_lines == 0 => {
                "leaderelection.go:281] successfully renewed lease shop/orders".to_owned()
            }
            _ => format!(
                r#"controller.go:114] "Reconciled" order="shop/order-{index}" took="{}ms""#,
                index % 90
            ),
        };
        let line = format!(
            "{}       1 {message}",
            klog_time(u64::from(index) * log.gap)
        );
        if log.is_csv {
            writeln!(file, "pod-a,\"{}\"", line.replace('"', "\"\""))?;
        } else {
            writeln!(file, "{line}")?;
        }
    }
    file.flush()?;
    let mut command = fencepost.command(["audit", "--format", "json"]);
    command.arg(path);
    let run = Run::of(&mut [command])?;
    let report = run.json()?;
    let span = u64::from(log.lines - 1) * log.gap * MS.unsigned_abs();
    if report["events"] != log.lines.div_ceil(log.lock_lines) || report["span_ns"] != span {
        return Err(format!("unexpected result: {report}").into());
    }
    Ok(run)
}

/// The start of a line of klog, so many milliseconds after July 1. July and August have 31 days each.
fn klog_time(ms: u64) -> String {
    let days = ms / 86_400_000;
    format!(
        "I{:02}{:02} {:02}:{:02}:{:02}.{:03}000",
        7 + days / 31,
        1 + days % 31,
        ms / 3_600_000 % 24,
        ms / 60_000 % 60,
        ms / 1_000 % 60,
        ms % 1_000
    )
}

/// The log of one of the clients that take turns at one lock, each on its own host.
fn write_log(path: &Path, client: u32, grants: u32) -> Fallible<()> {
    let mut file = BufWriter::new(std::fs::File::create(path)?);
    let (name, host) = (format!("worker-{client}"), format!("host-{client}"));
    for turn in (client + 1..=grants).step_by(CLIENTS as usize) {
        let basis = turn - if turn % LOST == 0 { 2 } else { 1 };
        let version = |it: u32| Some(format!("version-{it}").into());
        for (op, step) in OPS.into_iter().zip(0..) {
            let start = START + (i64::from(turn) * 20 + step * 3) * MS;
            let event = Event {
                host: Some(host.as_str().into()),
                lock: Some("orders".into()),
                end: Some(start + 2 * MS),
                ttl: matches!(op, Op::Acquire | Op::Renew).then_some(10_000 * MS),
                token: Some(turn.into()),
                version: match op {
                    Op::Read => version(basis),
                    Op::Write => version(turn),
                    _ => None,
                },
                based_on: (op == Op::Write).then_some(basis).and_then(version),
                ..Event::new(op, &name, start)
            };
            serde_json::to_writer(&mut file, &event)?;
            file.write_all(b"\n")?;
        }
    }
    Ok(file.flush()?)
}
