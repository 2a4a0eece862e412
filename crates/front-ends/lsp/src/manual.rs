//! Looks keywords up in the manual, so that an editor shows the text of the reference itself.
//!
//! The manual's pages are Markdown. They are split into *entries*, each of which is a table row or a paragraph. An entry *defines*
//! the keywords that it has between backquotes.

use crate::text::words;

/// A table of the manual defines constructs of the language if its first column has one of these headings.
const HEADINGS: [&str; 8] = [
    "Type",
    "Expression",
    "Statement",
    "Declaration",
    "Form",
    "Clause",
    "Prefix",
    "Code",
];

/// The most table rows that one explanation shows.
const MAX_ROWS: usize = 6;

/// A row of a table that defines constructs of the language, or a paragraph.
struct Entry {
    /// The words of each piece of code that the entry defines.
    forms: Vec<Vec<String>>,
    /// The text of the entry as Markdown, without links.
    text: String,
}

pub(crate) struct Manual {
    rows: Vec<Entry>,
    /// The fallback for keywords that no row defines. The second cell of each row also counts as a paragraph.
    paragraphs: Vec<Entry>,
}

impl Manual {
    pub(crate) fn new(pages: &[&str]) -> Manual {
        let (mut rows, mut paragraphs) = (Vec::new(), Vec::new());
        let pages = pages.join("\n\n").replace("\r\n", "\n");
        // Every second piece is a fenced code block, and is skipped.
        let prose = pages.split("```").step_by(2);
        for paragraph in prose.flat_map(|it| it.split("\n\n")).map(str::trim) {
            let mut lines = paragraph.lines().map(cells);
            match lines.next().flatten() {
                Some((heading, _)) if HEADINGS.contains(&heading) => {
                    let meanings = lines.clone().flatten();
                    paragraphs.extend(meanings.map(|(_, meaning)| entry(meaning, meaning)));
                    rows.extend(
                        lines
                            .flatten()
                            .map(|(code, meaning)| entry(code, &format!("{code}: {meaning}"))),
                    );
                }
                // Other tables do not define keywords.
                Some(_) => {}
                None => paragraphs.push(entry(paragraph, paragraph)),
            }
        }
        Manual { rows, paragraphs }
    }

    /// Returns what the manual says about the keyword `word`. `before` and `after` are the words next to the keyword in the user's
    /// code.
    pub(crate) fn explain(&self, [before, word, after]: [&str; 3]) -> Option<String> {
        // The best entry has the keyword beside one of the same neighbours. Among equals, code that begins with the keyword wins.
        let fit = |entry: &Entry| {
            let of_form = |form: &Vec<String>| {
                let has = |pair: [&str; 2]| form.windows(2).any(|it| it == pair);
                let fit = (has([before, word]) || has([word, after]), form[0] == word);
                form.iter().any(|it| it == word).then_some(fit)
            };
            entry.forms.iter().filter_map(of_form).max()
        };
        let best = |entries: &[Entry], count: usize| {
            let best = entries.iter().filter_map(fit).max()?;
            let found = entries.iter().filter(|it| fit(it) == Some(best));
            let texts: Vec<&str> = found.take(count).map(|it| &*it.text).collect();
            Some(texts.join("\n\n"))
        };
        best(&self.rows, MAX_ROWS).or_else(|| best(&self.paragraphs, 1))
    }
}

/// The first two cells of a table's row.
fn cells(line: &str) -> Option<(&str, &str)> {
    let mut cells = line.strip_prefix('|')?.split('|').map(str::trim);
    Some((cells.next()?, cells.next()?))
}

fn entry(defined: &str, text: &str) -> Entry {
    let form = |code: &str| {
        let words = words(code, 0..code.len());
        words.map(|it| code[it].to_owned()).collect::<Vec<_>>()
    };
    // Every second piece is the text between two backquotes.
    let forms = defined.split('`').skip(1).step_by(2).map(form);
    Entry {
        forms: forms.filter(|it| !it.is_empty()).collect(),
        text: without_links(text),
    }
}

/// Replaces each Markdown link with its label, because the links are relative to pages that the user may not have.
fn without_links(mut text: &str) -> String {
    let mut plain = String::new();
    while let Some((before, after)) = text.split_once("](") {
        let (start, label) = before.rsplit_once('[').unwrap_or((before, ""));
        plain.extend([start, label]);
        text = after.split_once(')').map_or("", |(_, rest)| rest);
    }
    plain + text
}
