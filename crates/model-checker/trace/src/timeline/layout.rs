//! Lays out timeline rows in columns that fit the terminal.
//!
//! With few clients, each lane holds text. With more, lanes show only markers and one shared column
//! has the text. A long table whose columns are too narrow for their text becomes a list, with one wide column.
//!
//! A *lane* is the column of a client. Time is in *ticks*, unless the model is *timed*, which means that it has real durations. A
//! *skewed* clock differs from true time, and gets a column for its readings. A *remark* is a line across the table that shows the
//! start or the end of a loop. All widths are in characters.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, ServiceId};

use super::cell::{Cell, TextStyle, non_breaking, padded, width};
use super::row::Row;
use super::rows::Line;
use crate::{Trace, clocks, phrase, time};

/// With more clients than this, the lanes show only markers.
const MAX_TEXT_LANES: usize = 3;
/// The width of a lane that shows only markers.
const NARROW_LANE: usize = 3;
const NARROWEST_COLUMN: usize = 4;

/// A table with more lines becomes a list, if that saves a quarter of them.
const LONG_TABLE: usize = 40;

#[derive(Clone)]
pub(super) struct Layout {
    width: usize,
    color: bool,
    clients: Vec<ClientId>,
    /// The skewed clocks, shown beside the tick.
    clocks: Vec<usize>,
    /// The services in whose column anything stands.
    services: Vec<ServiceId>,
    /// Maps the position of a step to its line in the model's source. If the map is empty, the table has no column for lines.
    source_lines: BTreeMap<usize, usize>,
    /// Whether the lanes hold text instead of markers.
    has_words: bool,
    /// Whether one column stands for all clients and services.
    is_list: bool,
}

impl Layout {
    pub(super) fn new(
        trace: &Trace,
        lines: &[Line],
        width: usize,
        color: bool,
        source_lines: BTreeMap<usize, usize>,
    ) -> Layout {
        let clients = trace.active_clients();
        let is_used = |service: &ServiceId| {
            lines
                .iter()
                .any(|it| matches!(it, Line::Row(row) if !row.services[*service].0.is_empty()))
        };
        Layout {
            width,
            color,
            source_lines,
            is_list: false,
            has_words: clients.len() <= MAX_TEXT_LANES,
            clients,
            clocks: clocks::skewed(trace),
            services: trace.program().services.keys().filter(is_used).collect(),
        }
    }

    /// Draws a table, or a list if that is much shorter. Returns the layout that it has chosen, and the text.
    pub(super) fn draw(self, trace: &Trace, rows: &[Line]) -> (Layout, String) {
        let table = self.table(trace, rows);
        let height = table.lines().count();
        if height <= LONG_TABLE {
            return (self, table);
        }
        let mut list = Layout {
            is_list: true,
            has_words: true,
            ..self.clone()
        };
        if trace.program().timing.is_some() {
            list.clocks.clear();
        }
        let text = list.table(trace, rows);
        if text.lines().count() * 4 <= height * 3 {
            (list, text)
        } else {
            (self, table)
        }
    }

    pub(super) fn without_clocks(&self) -> Layout {
        Layout {
            clocks: Vec::new(),
            ..self.clone()
        }
    }

    pub(super) fn table(&self, trace: &Trace, rows: &[Line]) -> String {
        // `Ok` has the cells of a row, and `Err` has the text of a remark.
        let lines: Vec<Result<Vec<_>, _>> = rows
            .iter()
            .map(|line| match line {
                Line::Row(row) => Ok(self.cells(trace, row)),
                Line::Remark(text) => Err(text.clone()),
            })
            .collect();
        let titles = self.titles(trace);
        let columns = 0..titles.len();
        let widest = |measure: fn(&Cell) -> usize| {
            let of_column = |column: usize| {
                let cells = lines.iter().flatten().chain([&titles]);
                cells
                    .map(|cells| measure(&cells[column]))
                    .max()
                    .unwrap_or(0)
            };
            columns.clone().map(of_column).collect::<Vec<_>>()
        };
        let longest_words = widest(Cell::longest_word);
        let widths = self.fit(
            widest(Cell::natural_width),
            &longest_words,
            &widest(Cell::longest_number),
        );
        // The readings of a timed model can leave no room for the words.
        // A word is broken if a column is narrower than its longest word.
        let breaks_words = widths.iter().zip(&longest_words).any(|it| it.0 < it.1);
        if breaks_words && !self.clocks.is_empty() && trace.program().timing.is_some() {
            return self.without_clocks().table(trace, rows)
                + "The table is too narrow to show the clocks.\n";
        }
        let mut text = String::new();
        self.put(&mut text, &titles, &widths);
        let rule = widths.iter().map(|width| Cell::plain("-".repeat(*width)));
        self.put(&mut text, &rule.collect::<Vec<_>>(), &widths);
        for line in &lines {
            match line {
                Ok(cells) => self.put(&mut text, cells, &widths),
                Err(remark) => self.remark(&mut text, remark),
            }
        }
        text
    }

    pub(super) fn has_source(&self) -> bool {
        !self.source_lines.is_empty()
    }

    pub(super) fn has_pause_sign(&self, row: &Row) -> bool {
        !self.is_list
            && (self.clients.iter()).any(|client| row.has_pause_sign(*client, self.has_words))
    }

    fn gap(&self) -> usize {
        if self.has_words { 2 } else { 1 }
    }

    fn titles(&self, trace: &Trace) -> Vec<Cell> {
        let title = |text: &str| Cell::new(text, TextStyle::Title);
        let names = self
            .clients
            .iter()
            .map(|client| title(&phrase::name(trace.program(), *client)));
        let mut titles = vec![title(time::title(trace.program()))];
        titles.extend(self.clocks.iter().map(|clock| {
            let number = u8::try_from(*clock).unwrap_or(u8::MAX);
            title(&clocks::clock(trace.program(), number))
        }));
        titles.extend(self.has_source().then(|| title("line")));
        if self.is_list {
            titles.extend(["who", "what happens"].map(title));
            return titles;
        }
        titles.extend(names);
        if !self.has_words {
            titles.push(title("what happens"));
        }
        for service in &self.services {
            titles.push(title(&phrase::service(trace.program(), *service)));
        }
        titles
    }

    fn cells(&self, trace: &Trace, row: &Row) -> Vec<Cell> {
        let at = |instant: u64| non_breaking(&time::short(trace.program(), instant));
        let tick = match row.folded {
            Some(length) if row.is_repetition => format!("to {}", at(row.tick + length)),
            Some(_) => "⋮".to_string(),
            None => at(row.tick),
        };
        let mut cells = vec![Cell::plain(tick)];
        let shown = &trace.steps[row.position].after.clocks;
        cells.extend(self.clocks.iter().map(|clock| match row.folded {
            Some(_) => Cell::default(),
            None => Cell::plain(time::short(trace.program(), shown[*clock])),
        }));
        if self.has_source() {
            let line = self.source_lines.get(&row.position).filter(|_| row.is_step);
            cells.push(Cell::new(
                line.map(usize::to_string).unwrap_or_default(),
                TextStyle::Idle,
            ));
        }
        if self.is_list {
            cells.extend(list_entry(trace, row));
            return cells;
        }
        for client in &self.clients {
            cells.push(self.lane(row, *client));
        }
        if !self.has_words {
            cells.push(words(trace, row));
        }
        cells.extend(
            self.services
                .iter()
                .map(|service| row.services[*service].clone()),
        );
        cells
    }

    fn lane(&self, row: &Row, client: ClientId) -> Cell {
        let summary = row.actions.iter().find(|(actor, ..)| *actor == client);
        let paused = row.has_pause_sign(client, self.has_words);
        match summary {
            Some((_, text, style)) if self.has_words && paused => {
                Cell::new(format!("zzz {text}"), *style)
            }
            Some((_, text, style)) if self.has_words => Cell::new(text.clone(), *style),
            Some((_, _, style)) if !paused => Cell::new("●", *style),
            _ if paused => Cell::new("zzz", TextStyle::Idle),
            _ if row.down.contains(&client) => Cell::new("down", TextStyle::Idle),
            _ => Cell::default(),
        }
    }

    /// Shrinks the widest columns until the table fits, breaking words only as a last resort, and numbers never.
    fn fit(
        &self,
        mut widths: Vec<usize>,
        longest_words: &[usize],
        longest_numbers: &[usize],
    ) -> Vec<usize> {
        if !self.has_words {
            // The lanes follow the columns of the time, the clocks and the source line.
            let first = 1 + self.clocks.len() + usize::from(self.has_source());
            for lane in &mut widths[first..first + self.clients.len()] {
                *lane = NARROW_LANE;
            }
        }
        let available = self.width.saturating_sub(self.gap() * (widths.len() - 1));
        shrink(&mut widths, longest_words, available);
        let narrowest: Vec<_> = longest_numbers
            .iter()
            .map(|it| NARROWEST_COLUMN.max(*it))
            .collect();
        shrink(&mut widths, &narrowest, available);
        widths
    }

    fn put(&self, text: &mut String, cells: &[Cell], widths: &[usize]) {
        let columns: Vec<_> = cells
            .iter()
            .zip(widths)
            .map(|(cell, width)| cell.lines(*width))
            .collect();
        let height = columns.iter().map(Vec::len).max().unwrap_or(0);
        let gap = " ".repeat(self.gap());
        for line in 0..height {
            let pieces: Vec<_> = columns
                .iter()
                .map(|column| column.get(line).cloned().unwrap_or_default())
                .collect();
            let last = pieces.iter().rposition(|(text, _)| !text.is_empty());
            for (column, (piece, style)) in
                pieces.iter().enumerate().take(last.map_or(0, |l| l + 1))
            {
                if column > 0 {
                    text.push_str(&gap);
                }
                text.push_str(&self.colored(piece, *style));
                if Some(column) != last {
                    text.push_str(&padded("", widths[column].saturating_sub(width(piece))));
                }
            }
            text.push('\n');
        }
    }

    fn colored(&self, text: &str, style: TextStyle) -> String {
        if self.color && style != TextStyle::Plain && !text.is_empty() {
            let ansi = style.ansi();
            format!("{ansi}{text}{ansi:#}")
        } else {
            text.to_string()
        }
    }

    fn remark(&self, text: &mut String, remark: &str) {
        let line = format!("~~~~ {remark} ");
        let rest = "~".repeat(self.width.saturating_sub(width(&line)).min(20));
        text.push_str(&self.colored(&format!("{line}{rest}"), TextStyle::Violation));
        text.push('\n');
    }
}

/// The shared text column: "A acquires".
fn words(trace: &Trace, row: &Row) -> Cell {
    let mut cell = Cell::default();
    for (client, text, style) in &row.actions {
        let name = phrase::name(trace.program(), *client);
        cell.push(format!("{name} {text}"), *style);
    }
    cell
}

/// The first client or service of a row, and all its texts: "A" and "acquires | lock service: A [0, 10)".
fn list_entry(trace: &Trace, row: &Row) -> [Cell; 2] {
    let program = trace.program();
    let clients = row
        .actions
        .iter()
        .map(|(client, text, style)| (phrase::name(program, *client), text.clone(), *style));
    let (mut parts, mut marks) = (clients.collect::<Vec<_>>(), Vec::new());
    for (service, Cell(texts)) in row.services.iter_enumerated() {
        let is_mark = |it: &(String, TextStyle)| it.1.is_mark();
        let (own_marks, texts): (Vec<_>, Vec<_>) = texts.iter().cloned().partition(is_mark);
        marks.extend(own_marks);
        let (texts, styles): (Vec<_>, Vec<_>) = texts.into_iter().unzip();
        parts.extend(
            styles
                .first()
                .map(|it| (phrase::service(program, service), texts.join("; "), *it)),
        );
    }
    let mut parts = parts.into_iter();
    let (who, first, style) = parts.next().unwrap_or_default();
    let text = parts.fold(first, |all, (who, text, _)| {
        format!("{all} | {who}: {text}")
    });
    let mut what = Cell::new(text, style);
    what.0.extend(marks);
    match style {
        TextStyle::Idle => [Cell::default(), what],
        _ => [Cell::plain(who), what],
    }
}

/// Narrows the widest columns, down to their minimum, until the total fits.
fn shrink(widths: &mut [usize], narrowest: &[usize], available: usize) {
    while widths.iter().sum::<usize>() > available {
        let can_give = widths.iter_mut().zip(narrowest);
        let widest = can_give
            .filter(|(width, narrowest)| **width > **narrowest)
            .max_by_key(|(width, _)| **width);
        let Some((width, _)) = widest else { return };
        *width -= 1;
    }
}
