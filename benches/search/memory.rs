//! The tables of peak memory, which needs no repetition.

use fencepost_harness::server::free_ports;
use tempfile::NamedTempFile;

use crate::check::Check;
use crate::command::Fallible;
use crate::table::{self, count, range};
use crate::{Options, models};

const PROCESSES: usize = 4;

pub(crate) fn bytes_per_state(options: &Options) -> Fallible<()> {
    let columns = ["States", "Time (s)", "Peak MB", "Bytes/state"];
    let sizes = table::print(&columns, &options.select(models::LARGE), |model| {
        let Check { run, states, .. } = Check::safety(&options.fencepost, model, 1)?;
        let size = run.bytes / states as f64;
        let cells = format!(
            "{} | {:.1} | {:.0} | {size:.1}",
            count(states),
            run.seconds,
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
        "Largest / 1 process",
        "1 process (s)",
        "4 processes (s)",
    ];
    let shares = table::print(&columns, &options.select(models::VIOLATED), |model| {
        let one = Check::new(&options.fencepost, model, 1)?;
        if one.properties.iter().all(|it| it["verdict"] != "violated") {
            return Err("no counterexample".into());
        }
        let hosts = loopback_hosts()?;
        let process = |index: usize| {
            let mut command = Check::command(&options.fencepost, model, 1);
            command.args(["--process", &index.to_string(), "--hosts"]);
            command.arg(hosts.path());
            command
        };
        let four = Check::of(&mut (0..PROCESSES).map(process).collect::<Vec<_>>())?;
        one.compare_states("the cluster", four.states)?;
        if four.properties != one.properties {
            return Err("the cluster found other verdicts or counterexamples".into());
        }
        let share = 100.0 * four.run.bytes / one.run.bytes;
        let cells = format!(
            "{} | {:.0} | {:.0} | {share:.0}% | {:.1} | {:.1}",
            count(one.states),
            one.run.megabytes(),
            four.run.megabytes(),
            one.run.seconds,
            four.run.seconds
        );
        Ok((cells, share))
    })?;
    let (least, most) = range(&shares);
    println!("\nThe largest of four processes needs {least:.0}% to {most:.0}% of one's memory.");
    Ok(())
}

/// A file for `--hosts`.
fn loopback_hosts() -> Fallible<NamedTempFile> {
    let lines = free_ports::<PROCESSES>()?.map(|port| format!("127.0.0.1:{port}\n"));
    let file = NamedTempFile::new()?;
    std::fs::write(&file, lines.concat())?;
    Ok(file)
}
