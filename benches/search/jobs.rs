//! The whole report on jobs, with its table and its fix.

use crate::Options;
use crate::command::{Fallible, Run};
use crate::figures::rounded;
use crate::table;

/// The columns are the name, the lines, and the harms of each row.
const DESIGNS: &str = include_str!("../../tests/cli/jobs/designs.tsv");

/// In the same form, and then further options.
const LARGER: &str = "\
twelve steps\ton message: lock a; lock b; skip if done; read a, b; read c; call mail; publish event; write a, b if unchanged; write c; mark done; unlock b; unlock a
twelve steps, repaired\ton message: lock a; lock b; skip if done; call mail with key; publish event with key; call audit with key; read a; read b; read c; claim and write a, b, c if unchanged; unlock b; unlock a
outbox, three workers\ton schedule: lock; skip if done; call mail; mark done; unlock\t--clients=3
consumer, three workers\ton message: lock; read row; write row if unchanged; unlock\t--clients=3";

pub(crate) fn designs(options: &Options) -> Fallible<()> {
    let lines = DESIGNS.lines().skip(1).chain(LARGER.lines());
    let rows = Vec::from_iter(lines.map(|line| Vec::from_iter(line.split('\t'))));
    let names = options.select(rows.iter().map(|row| row[0]));
    table::print_named(&["Exit code", "Time (s)"], &names, str::to_owned, |name| {
        let row = rows
            .iter()
            .find(|row| row[0] == name)
            .ok_or("no such design")?;
        let jobs = row[1].split(" | ").flat_map(|line| ["--job", line]);
        let further = row[2..]
            .iter()
            .copied()
            .filter(|cell| cell.starts_with("--"));
        let arguments = ["check", "--threads", "2"]
            .into_iter()
            .chain(jobs)
            .chain(further);
        let run = Run::of(&mut [options.fencepost.command(arguments)])?;
        if run.exit_code > 1 {
            return Err(format!("it exits with {}", run.exit_code).into());
        }
        Ok((format!("{} | {}", run.exit_code, rounded(run.seconds)), ()))
    })?;
    Ok(())
}
