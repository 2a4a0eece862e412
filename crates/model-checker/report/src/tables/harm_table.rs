//! [`HarmTable`]: what each fault does to a storage or to jobs, as they are and with the fix. Every format draws this one type.

use fencepost_output::colour::Tone;
use fencepost_output::terminal::wrapped;
use fencepost_trace::escape::printable;

/// The heading of the column for the design that was checked, without any fix.
pub(crate) const AS_IT_IS: &str = "As it is";

/// A table with a row for each fault, and a column for the checked design and for its fix. Its texts are not escaped.
pub(crate) struct HarmTable {
    /// The sentences above the table.
    pub assumptions: Option<String>,
    /// The headings of the columns: one for the checked design, and one for the fix if there is a fix.
    pub headings: Vec<String>,
    pub rows: Vec<HarmRow>,
    /// The sentence below the table.
    pub hint: Option<String>,
}

pub(crate) struct HarmRow {
    pub fault: String,
    /// One cell for each heading.
    pub cells: Vec<HarmCell>,
}

#[derive(PartialEq)]
pub(crate) struct HarmCell {
    pub text: String,
    pub tone: Tone,
}

impl HarmTable {
    /// The table as lines of cells. The first line has the headings, after an empty heading for the
    /// column of faults.
    pub(crate) fn lines(&self) -> Vec<Vec<&str>> {
        let headings = self.headings.iter().map(String::as_str);
        let mut lines = vec![Vec::from_iter([""].into_iter().chain(headings))];
        for row in &self.rows {
            let cells = row.cells.iter().map(|cell| &*cell.text);
            lines.push([&*row.fault].into_iter().chain(cells).collect());
        }
        lines
    }

    /// Renders the table for a terminal, with an empty line after each part.
    pub(crate) fn text(&self) -> String {
        let lines = self.lines();
        let width = |column: usize| lines.iter().map(|line| line[column].len()).max();
        let padded = |line: &Vec<&str>| {
            let cells = line.iter().enumerate();
            let cells =
                cells.map(|(column, text)| format!("{text:0$}  ", width(column).unwrap_or(0)));
            String::from_iter(cells).trim_end().to_owned() + "\n"
        };
        let paragraph = |text: &Option<String>| {
            String::from_iter(
                text.iter()
                    .map(|text| wrapped(&printable(text), "", "") + "\n\n"),
            )
        };
        let table = String::from_iter(lines.iter().map(padded));
        paragraph(&self.assumptions) + &table + "\n" + &paragraph(&self.hint)
    }
}
