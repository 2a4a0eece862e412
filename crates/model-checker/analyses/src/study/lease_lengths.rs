//! Study guide 6.5: varies lease and pause lengths, and compares the guide's grid with exhaustive search.
//!
//! Each *cell* of the grid is a lease length (`ttl`) with a length of client A's pause, both in ticks. The `written` grid runs the
//! guide's single schedule in each cell, and the `searched` grid tries every schedule. `comes` is the tick in which client B
//! arrives. A *claim* is a statement of the guide, together with whether the results confirm it.

use fencepost_loader::Fencing;
use fencepost_schedule::Execution;
use fencepost_semantics::property::Property;

use super::StudyError;
use super::body::Body;
use super::experiment::{A, B, Experiment};
use super::grid::{self, Cell, Outcome, PAUSES, TTLS, count};
use super::search::{SearchOptions, cause};
use super::table::{or_none, paragraph, table, write_of, yes};

/// The guide's lease lengths, plus those around the threshold.
const LENGTHS: [u16; 14] = [1, 3, 5, 10, 12, 13, 14, 15, 16, 17, 18, 25, 40, 1000];

pub(super) fn render(searches: &SearchOptions<'_>) -> Result<Body, StudyError> {
    let written = grid::written(Fencing::Off)?;
    let searched = grid::searched(Fencing::Off, searches)?;
    let parts = [
        by_ttl()?,
        paragraph(
            "A shorter lease changes nothing, because B takes the lock when B arrives, and A's \
             lease has already expired by then. A longer lease makes B wait one more tick for \
             each extra tick of the lease, until B simply waits for A to finish.",
        ),
        drawn(&written),
        formula(&written)?,
        paragraph(
            "The next table has the same cells, but every execution is searched. A is paused \
             once, at any step and for at most the given time, and within a tick either client \
             can go first.",
        ),
        drawn(&searched),
        boundaries(&searched)?,
        difference(&written, &searched),
        by_rule(&written, &searched, searches)?,
        boundary(&searched, searches)?,
        paragraph(
            "This command searches all 1,600 combinations of a pause and a lease up to 40, and \
             prints the boundary as a formula: fencepost sweep pause=1..40 ttl=1..40",
        ),
    ];
    let text = parts.join("\n");
    let comes = grid::b_comes()?;
    let inequality = format!("A run has a stale write exactly if pause > max({comes}, ttl)");
    let agreeing = agreeing(&written, comes, grid::is_corrupt, is_stale);
    let missed = missed(&written, &searched).count();
    let correction = format!("other runs corrupt the value in {missed} more cells");
    Ok(Body::new(text)
        .claim(&inequality, agreeing == written.len())
        .claim_or("Every other pause is harmless", missed == 0, &correction))
}

pub(super) fn run(ttl: u16) -> Result<Execution, StudyError> {
    Experiment::guide()?.with("lock.ttl", ttl).run()
}

fn by_ttl() -> Result<String, StudyError> {
    let titles = [
        "ttl",
        "B acquires",
        "waits",
        "A writes",
        "B writes",
        "value",
        "stale overwrite",
        "lost update",
    ];
    let mut rows = Vec::new();
    for ttl in LENGTHS {
        let execution = run(ttl)?;
        let violated = |property| yes(execution.violations().contains(property));
        rows.push(vec![
            ttl.to_string(),
            or_none(execution.acquired_at(B)),
            or_none(execution.waited(B)),
            write_of(&execution, A),
            write_of(&execution, B),
            execution.value(),
            violated(Property::StaleOverwrite),
            violated(Property::LostUpdate),
        ]);
    }
    Ok(table(&titles, rows))
}

fn drawn(cells: &[Cell]) -> String {
    let titles: Vec<_> = std::iter::once("ttl \\ pause".to_string())
        .chain(PAUSES.iter().map(ToString::to_string))
        .collect();
    let titles: Vec<_> = titles.iter().map(String::as_str).collect();
    let row = |ttl: u16| {
        let cells = cells.iter().filter(|cell| cell.ttl == ttl);
        let symbols = cells.map(|cell| symbol(cell.outcome).to_string());
        std::iter::once(ttl.to_string()).chain(symbols).collect()
    };
    let legend = "# stale overwrite   o lost update without a stale overwrite   . neither";
    format!(
        "{}{legend}\n",
        table(&titles, TTLS.into_iter().map(row).collect())
    )
}

fn symbol(outcome: Outcome) -> char {
    match outcome {
        Outcome::Clean => '.',
        Outcome::LostUpdate => 'o',
        Outcome::StaleOverwrite => '#',
    }
}

fn formula(written: &[Cell]) -> Result<String, StudyError> {
    let comes = grid::b_comes()?;
    let agreeing = agreeing(written, comes, grid::is_corrupt, is_stale);
    let lost = count(written, Outcome::LostUpdate);
    Ok(paragraph(&format!(
        "Each cell is one fixed run, in which A goes first within a tick. The formula pause > \
         max({comes}, ttl) correctly predicts whether a write is stale in {agreeing} of {} cells. \
         It suggests a lease that is longer than the longest pause, but nobody knows how long the \
         longest pause is. The guide counts all other cells as clean, including the {lost} in \
         which B's write replaces A's write.",
        written.len()
    )))
}

fn boundaries(searched: &[Cell]) -> Result<String, StudyError> {
    let comes = grid::b_comes()?;
    let stale = agreeing(searched, comes, grid::can_be_stale, is_stale);
    let lost = agreeing(searched, comes, grid::can_lose_update, is_harmed);
    Ok(paragraph(&format!(
        "A write can be stale if pause >= max({comes}, ttl), the boundary itself included ({stale} of {all} \
         cells agree). An update can be lost one tick earlier, if pause >= max({comes}, ttl) - 1 ({lost} of \
         {all}).",
        all = searched.len()
    )))
}

/// The cells that the guide counts as clean, and in which a search finds harm.
fn missed<'a>(written: &'a [Cell], searched: &'a [Cell]) -> impl Iterator<Item = &'a Cell> {
    let both = written.iter().zip(searched);
    both.filter_map(|(guide, found)| (!is_stale(guide) && is_harmed(found)).then_some(found))
}

fn difference(written: &[Cell], searched: &[Cell]) -> String {
    let named: Vec<_> = missed(written, searched)
        .map(|found| {
            let what = match found.outcome {
                Outcome::StaleOverwrite => "a stale overwrite",
                Outcome::LostUpdate | Outcome::Clean => "a lost update",
            };
            format!("  ttl {:>2}, pause {:>2}: {what}\n", found.ttl, found.pause)
        })
        .collect();
    let commentary = format!(
        "In {} cells the guide's run has no stale write, but another execution still corrupts the \
         value. These cells lie on the boundary, where it matters which client goes first within \
         a tick, and just before the boundary, where A's write falls between B's read and B's \
         write:",
        named.len()
    );
    format!("{}{}", paragraph(&commentary), named.concat())
}

/// Counts the outcomes in both grids for each fencing rule.
fn by_rule(
    written: &[Cell],
    searched: &[Cell],
    searches: &SearchOptions<'_>,
) -> Result<String, StudyError> {
    let mut rows = Vec::new();
    for rule in [Fencing::Off, Fencing::On, Fencing::Reads] {
        let (guide, all) = match rule {
            Fencing::Off => (written.to_vec(), searched.to_vec()),
            rule => (grid::written(rule)?, grid::searched(rule, searches)?),
        };
        for (how, cells) in [("the guide's runs", guide), ("every execution", all)] {
            rows.push(vec![
                rule.name().to_string(),
                how.to_string(),
                count(&cells, Outcome::StaleOverwrite).to_string(),
                count(&cells, Outcome::LostUpdate).to_string(),
                count(&cells, Outcome::Clean).to_string(),
            ]);
        }
    }
    let titles = [
        "fencing",
        "cells by",
        "stale overwrite",
        "only lost update",
        "neither",
    ];
    let commentary = "If the resource checks only the tokens of writes, updates can still be lost: until B has \
         written, the resource cannot know that there is a newer grant. If reads carry the token \
         too, the resource learns about the newer grant from B's read.";
    Ok(format!(
        "{}\n{}",
        table(&titles, rows),
        paragraph(commentary)
    ))
}

/// Explains a cell in which an update is lost without a stale write, and which fencing of writes therefore does not fix.
fn boundary(searched: &[Cell], searches: &SearchOptions<'_>) -> Result<String, StudyError> {
    let only_lost = |cell: &&Cell| cell.outcome == Outcome::LostUpdate && cell.ttl == 10;
    let Some(cell) = searched.iter().find(only_lost) else {
        return Ok(String::new());
    };
    let query = grid::query(cell.ttl, cell.pause, Fencing::On);
    let found = searches.search(&query, &[Property::LostUpdate])?;
    let Some(cause) = cause(&found, Property::LostUpdate) else {
        return Ok(String::new());
    };
    Ok(paragraph(&format!(
        "With fencing on, ttl {}, pause {}: {cause}",
        cell.ttl, cell.pause
    )))
}

/// The number of cells in which `formula` predicts `is_found`.
fn agreeing(
    cells: &[Cell],
    b_comes: u64,
    formula: fn(u16, u16, u64) -> bool,
    is_found: fn(&Cell) -> bool,
) -> usize {
    let agrees = |cell: &&Cell| formula(cell.ttl, cell.pause, b_comes) == is_found(cell);
    cells.iter().filter(agrees).count()
}

fn is_stale(cell: &Cell) -> bool {
    cell.outcome == Outcome::StaleOverwrite
}

fn is_harmed(cell: &Cell) -> bool {
    cell.outcome != Outcome::Clean
}
