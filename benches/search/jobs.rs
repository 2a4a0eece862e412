//! The whole report on jobs, with its table and its fix.

use crate::Options;
use crate::command::{Fallible, Run};
use crate::figures::rounded;
use crate::table;

/// The columns are the name, further options of `check`, and the lines.
const DESIGNS: &str = include_str!("jobs.tsv");

pub(crate) fn designs(options: &Options) -> Fallible<()> {
    let rows = DESIGNS.lines().skip(1);
    let rows = Vec::from_iter(rows.map(|line| Vec::from_iter(line.split('\t'))));
    let names = options.select(rows.iter().map(|row| row[0]));
    table::print_named(&["Exit code", "Time (s)"], &names, str::to_owned, |name| {
        let row = rows.iter().find(|row| row[0] == name);
        let Some(&[_, further, lines]) = row.map(Vec::as_slice) else {
            return Err("no such design".into());
        };
        let jobs = lines.split(" | ").flat_map(|line| ["--job", line]);
        let arguments = ["check", "--threads", "1"]
            .into_iter()
            .chain(further.split_whitespace())
            .chain(jobs);
        let run = Run::of(&mut [options.fencepost.command(arguments)])?;
        if run.exit_code > 1 {
            return Err(format!("it exits with {}", run.exit_code).into());
        }
        Ok((format!("{} | {}", run.exit_code, rounded(run.seconds)), ()))
    })?;
    Ok(())
}
