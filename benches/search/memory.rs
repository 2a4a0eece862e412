//! The tables of peak memory, which needs no repetition.

use fencepost_harness::server::free_ports;
use tempfile::NamedTempFile;

use crate::check::{Check, with_safety};
use crate::command::Fallible;
use crate::figures::{count, rounded};
use crate::table::{self, range};
use crate::{Options, models};

const PROCESSES: usize = 4;

pub(crate) fn bytes_per_state(options: &Options) -> Fallible<()> {
    let columns = ["States", "Time (s)", "Peak MB", "Bytes/state"];
    let sizes = table::print(&columns, &options.select(models::LARGE), |model| {
        let Check { run, states, .. } = Check::safety(&options.fencepost, model, 1)?;
        let size = run.bytes / states as f64;
        let cells = format!(
            "{} | {} | {:.0} | {size:.1}",
            count(states),
            rounded(run.seconds),
            run.megabytes()
        );
        Ok((cells, size))
    })?;
    let (least, most) = range(&sizes);
    println!("\nA state takes {least:.1} to {most:.1} bytes.");
    Ok(())
}

/// Each process has one thread.
pub(crate) fn cluster(options: &Options) -> Fallible<()> {
    let columns = [
        "States",
        "1 process (MB)",
        "Largest of 4 (MB)",
        "1 process (processor s)",
        "All 4 (processor s)",
        "Bytes sent/state",
    ];
    let shares = table::print(&columns, &options.select(models::CLUSTER), |model| {
        let model = &with_safety(model);
        let (one, seconds, _) = with_usage(|| Check::new(&options.fencepost, model, 1))?;
        let hosts = loopback_hosts()?;
        let process = |index: usize| {
            let mut command = Check::command(&options.fencepost, model, 1);
            command.args(["--process", &index.to_string(), "--hosts"]);
            command.arg(hosts.path());
            command
        };
        let mut commands = Vec::from_iter((0..PROCESSES).map(process));
        let (four, together, bytes) = with_usage(|| Check::of(&mut commands))?;
        one.compare_states("the cluster", four.states)?;
        if four.properties != one.properties {
            return Err("the cluster found other verdicts or counterexamples".into());
        }
        let share = 100.0 * four.run.bytes / one.run.bytes;
        let cells = format!(
            "{} | {:.0} | {:.0} | {} | {} | {:.0}",
            count(one.states),
            one.run.megabytes(),
            four.run.megabytes(),
            rounded(seconds),
            rounded(together),
            bytes / one.states as f64
        );
        Ok((cells, share))
    })?;
    let (least, most) = range(&shares);
    println!("\nThe largest of four processes needs {least:.0}% to {most:.0}% of one's memory.");
    Ok(())
}

/// Also returns the processor seconds of the commands, and the bytes sent over loopback meanwhile.
fn with_usage(run: impl FnOnce() -> Fallible<Check>) -> Fallible<(Check, f64, f64)> {
    let usage = || -> Fallible<(f64, f64)> {
        let stat = std::fs::read_to_string("/proc/self/stat")?;
        // `cutime` and `cstime`, in hundredths of a second.
        let ticks = stat.split(' ').skip(15).take(2).map(str::parse::<f64>);
        let sent = std::fs::read_to_string("/sys/class/net/lo/statistics/tx_bytes")?;
        Ok((ticks.sum::<Result<f64, _>>()? / 100.0, sent.trim().parse()?))
    };
    let ((seconds_before, bytes_before), check, (seconds, bytes)) = (usage()?, run()?, usage()?);
    Ok((check, seconds - seconds_before, bytes - bytes_before))
}

/// A file for `--hosts`.
fn loopback_hosts() -> Fallible<NamedTempFile> {
    let lines = free_ports::<PROCESSES>()?.map(|port| format!("127.0.0.1:{port}\n"));
    let file = NamedTempFile::new()?;
    std::fs::write(&file, lines.concat())?;
    Ok(file)
}
