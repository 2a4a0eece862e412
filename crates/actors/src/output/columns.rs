//! Prints an execution of actors as a text table, with one row for each step and one column for each actor. A group of servers can
//! share a column. A paused actor is shown as `zzz`, and a crashed actor as `down`.

use std::{fmt, iter};

use fencepost_escape::printable;

use super::timeline::{Row, Timeline};
use super::wording::{actor_state, wrap};

/// Cells are wrapped until the table fits into this many characters, but never to fewer than `NARROWEST` characters.
const WIDTH: usize = 100;
const NARROWEST: usize = 16;
const GAP: usize = 2;

struct Line<'a> {
    cells: Vec<&'a str>,
    /// Text that belongs to no actor. It follows the time, and runs across the other columns.
    note: &'a str,
}

impl fmt::Display for Timeline<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let settings = &self.plan.machine.settings;
        write_table(
            f,
            &lines(&settings.names, self.grouped_servers(), &self.rows),
        )?;
        if self
            .plan
            .checked()
            .any(|property| !property.is_built_in() && self.is_violated(property))
        {
            writeln!(f, "The actors' states at the end:")?;
            for (name, process) in settings.names.iter().zip(&self.world.actors) {
                let saved = process
                    .storage
                    .as_ref()
                    .map(|saved| format!(", saved {saved:?}"));
                let line = actor_state(name, process) + &saved.unwrap_or_default();
                writeln!(f, "  {}", printable(&line))?;
            }
        }
        Ok(())
    }
}

/// Returns the line of headings, and a line for each row. The actors in `grouped` share the column of the first of them.
fn lines<'a>(names: &'a [String], grouped: &[usize], rows: &'a [Row]) -> Vec<Line<'a>> {
    let column = |actor| {
        if grouped.contains(&actor) {
            grouped[0]
        } else {
            actor
        }
    };
    let heading = |actor: usize| {
        if grouped.contains(&actor) {
            "servers"
        } else {
            &names[actor]
        }
    };
    let columns = || (0..names.len()).filter(|actor| column(*actor) == *actor);
    let mut cells = Vec::from_iter(iter::once("time").chain(columns().map(heading)));
    cells.extend(
        rows.iter()
            .any(|row| !row.leases.is_empty())
            .then_some("leases"),
    );
    let mut lines = vec![Line { cells, note: "" }];
    let mut leases = "";
    for row in rows {
        let mut line = Line {
            cells: vec![&row.time],
            note: "",
        };
        if let Some(made) = row.moves.first() {
            line.cells.extend(columns().map(|actor| {
                let process = &row.world.actors[actor];
                if actor == column(made.actor) {
                    row.text
                        .strip_prefix(heading(actor))
                        .map_or(&*row.text, str::trim_start)
                } else if grouped.contains(&actor) {
                    ""
                } else if process.pause.is_some() {
                    "zzz"
                } else if process.state.is_none() && row.world.failure.is_none() {
                    "down"
                } else {
                    ""
                }
            }));
            if row.leases != leases {
                line.cells.push(if row.leases.is_empty() {
                    "none"
                } else {
                    &row.leases
                });
            }
        } else {
            line.note = &row.text;
        }
        leases = &row.leases;
        lines.push(line);
    }
    lines
}

/// Returns the width of each column. A binary search finds the widest wrapping at which the table still fits.
fn widths(lines: &[Line<'_>]) -> Vec<usize> {
    let wrapped_at = |limit| {
        Vec::from_iter((0..lines[0].cells.len()).map(|column| {
            let cells = lines.iter().filter_map(|line| line.cells.get(column));
            cells
                .flat_map(|cell| wrap(cell, limit))
                .map(|part| part.chars().count())
                .fold(0, usize::max)
        }))
    };
    let fits = |limit: &usize| {
        wrapped_at(*limit)
            .iter()
            .map(|width| width + GAP)
            .sum::<usize>()
            <= WIDTH + GAP
    };
    wrapped_at(NARROWEST + Vec::from_iter(NARROWEST + 1..WIDTH).partition_point(fits))
}

fn write_table(f: &mut fmt::Formatter<'_>, lines: &[Line<'_>]) -> fmt::Result {
    let widths = widths(lines);
    let dashes = Vec::from_iter(widths.iter().map(|width| "-".repeat(*width)));
    let rule = Line {
        cells: dashes.iter().map(String::as_str).collect(),
        note: "",
    };
    for line in [&lines[0], &rule].into_iter().chain(&lines[1..]) {
        let cells =
            Vec::from_iter(iter::zip(&line.cells, &widths).map(|(cell, width)| wrap(cell, *width)));
        for part in 0..cells.iter().map(Vec::len).fold(0, usize::max) {
            let mut text = String::new();
            for (cell, width) in iter::zip(&cells, &widths) {
                text += &format!(
                    "{:1$}",
                    cell.get(part).map_or("", String::as_str),
                    width + GAP
                );
            }
            writeln!(f, "{}", (text + line.note).trim_end())?;
        }
    }
    Ok(())
}
