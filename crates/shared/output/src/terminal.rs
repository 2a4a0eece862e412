//! Fits text reports to a terminal.
//!
//! Paragraphs, tables and timelines are laid out for [`width`]. [`fitted`] then folds what is still too long, such as
//! commands and the quoted lines of logs, which stay on one line in a pipe or a file.

use std::cell::Cell;

use textwrap::core::display_width;

use crate::sanitise::Sanitised;

/// The width of text reports in a pipe or a file, in columns.
pub const WIDTH: usize = 100;
/// Tables need this many columns.
const NARROWEST: usize = 60;

thread_local! {
    /// The width is per thread, because every function that wraps text would otherwise have to pass it on.
    static CURRENT: Cell<usize> = const { Cell::new(WIDTH) };
}

/// The width of the report that is being rendered.
pub fn width() -> usize {
    CURRENT.get()
}

/// Calls `render` with this [`width`], or the nearest one that reports support.
pub fn with_width<T>(columns: usize, render: impl FnOnce() -> T) -> T {
    let outer = CURRENT.replace(columns.clamp(NARROWEST, WIDTH));
    let result = render();
    CURRENT.set(outer);
    result
}

/// A heading with a rule up to the [`width`].
pub fn ruled(title: &str) -> String {
    let heading = wrapped(title, "── ", "   ");
    let last = heading.lines().last().unwrap_or_default();
    let rule = "─".repeat(width().saturating_sub(last.chars().count() + 1));
    format!("{heading} {rule}").trim_end().to_owned()
}

/// A paragraph of this [`width`], with the indentation of its first line and of the other lines.
pub fn wrapped(text: &str, first: &str, rest: &str) -> String {
    let options = textwrap::Options::new(width())
        .initial_indent(first)
        .subsequent_indent(rest)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    crate::wrap::fill(text, options)
}

/// Folds the lines that are wider than a terminal. A word, such as a link, is never split.
pub fn fitted(text: &Sanitised, columns: usize) -> Sanitised {
    let columns = columns.max(NARROWEST);
    let (mut lines, mut result) = (text.as_str().split('\n').peekable(), Vec::new());
    while let Some(line) = lines.next() {
        result.push(
            if display_width(line) <= columns || must_stay_aligned(line, columns) {
                line.to_owned()
            } else if let Some(start) = command_start(line) {
                folded_command(line, start, columns)
            } else {
                let indent = hanging_indent(line, columns);
                let (mut paragraph, mut last) = (line.to_owned(), line);
                while let Some(next) = lines.next_if(|it| continues(last, it, indent)) {
                    paragraph = format!("{paragraph} {}", next.trim_start());
                    last = next;
                }
                folded(paragraph.split_inclusive(' '), indent, columns, "\n")
            },
        );
    }
    Sanitised::ours(&result.join("\n"))
}

/// Whether the line must not be folded: it is code that a diagnostic quotes, or it has `^` marks for that code beyond the right edge.
fn must_stay_aligned(line: &str, columns: usize) -> bool {
    let Some((gutter, _)) = line.split_once('|') else {
        return false;
    };
    let is_number_or_colour = |sign: char| sign.is_ascii_digit() || " \u{1b}[;m".contains(sign);
    let marks = line.rfind('^').map(|at| display_width(&line[..=at]));
    gutter.chars().all(is_number_or_colour) && marks.is_none_or(|end| end > columns)
}

/// Where a suggested command begins: after the indentation, or after a label.
fn command_start(line: &str) -> Option<usize> {
    let starts = ["fencepost ", "cargo run -- "].map(|it| line.find(it));
    let start = starts.into_iter().flatten().min()?;
    let label = &line[..start];
    (label.is_empty() || label.ends_with("  ") || label.ends_with(": ")).then_some(start)
}

/// Folds a command with the line continuations of a POSIX shell. The shells of Windows do not agree on a continuation character, so the
/// line stays whole there.
fn folded_command(line: &str, start: usize, columns: usize) -> String {
    if cfg!(windows) {
        return line.to_owned();
    }
    let indent = 2 + display_width(&line[..start]).min(columns / 4);
    let (mut pieces, mut from) = (Vec::new(), 0);
    let (mut quote, mut is_escaped) = (None, false);
    // Split at the spaces outside quotes, but keep each option together with its value.
    for (at, character) in line.char_indices().skip_while(|it| it.0 < start) {
        match (character, quote) {
            _ if is_escaped => is_escaped = false,
            ('\\', None | Some('"')) => is_escaped = true,
            ('\'' | '"', None) => quote = Some(character),
            _ if quote == Some(character) => quote = None,
            (' ', None) => {
                let (piece, rest) = (&line[from..at], &line[at + 1..]);
                let awaits_value =
                    piece.starts_with("--") && !piece.contains(' ') && !rest.starts_with('-');
                if !awaits_value {
                    pieces.push(&line[from..=at]);
                    from = at + 1;
                }
            }
            _ => {}
        }
    }
    pieces.push(&line[from..]);
    folded(pieces.into_iter(), indent, columns - 2, " \\\n")
}

/// Fills lines with pieces of text. Each piece includes the space after it. A piece that fits on no line stays where it is.
fn folded<'a>(
    pieces: impl Iterator<Item = &'a str>,
    indent: usize,
    columns: usize,
    line_break: &str,
) -> String {
    let (mut text, mut column) = (String::new(), 0);
    for piece in pieces {
        let length = display_width(piece.trim_end());
        if column + length > columns && (1..=columns).contains(&length) && column > indent {
            column = indent.min(columns - length);
            text = format!("{}{line_break}{:column$}", text.trim_end(), "");
        }
        text += piece;
        column += display_width(piece);
    }
    text
}

/// The indentation for the rest of a folded line: the start of a table row's last column, or else the line's own indentation plus 2.
fn hanging_indent(line: &str, columns: usize) -> usize {
    let own = line.len() - line.trim_start().len();
    let gaps = line.rmatch_indices("  ").filter(|it| it.0 > own);
    let mut starts = gaps.map(|(at, _)| display_width(&line[..at + 2]));
    starts.find(|it| *it <= columns / 2).unwrap_or(own + 2)
}

/// Whether `next` continues a paragraph that was wrapped at [`WIDTH`], as the paragraphs in the reports of `test` always are.
fn continues(line: &str, next: &str, indent: usize) -> bool {
    let (length, text) = (display_width(line), next.trim_start());
    let word = text.split(' ').next().unwrap_or_default();
    next.len() - text.len() == indent
        && (length..=length + display_width(word)).contains(&WIDTH)
        && !line.ends_with(':')
        && !text.contains("  ")
        && command_start(next).is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at_60(text: &str) -> String {
        fitted(&Sanitised::ours(text), 60).as_str().to_owned()
    }

    #[test]
    fn a_row_continues_in_its_last_column() {
        let words = ["word"; 9].join(" ");
        assert_eq!(
            at_60(&format!("    0.300 s  B  {words} end\nnext\n")),
            format!("    0.300 s  B  {words}\n                end\nnext\n")
        );
    }

    #[test]
    fn a_wrapped_paragraph_is_filled_again() {
        let words = |count| vec!["word"; count].join(" ");
        assert_eq!(
            at_60(&format!("{}\n  word\n  item", words(20))),
            format!("{}\n  {}\n  item", words(12), words(9))
        );
    }

    #[test]
    fn a_diagnostic_is_folded_around_its_code() {
        let words = |count| vec!["word"; count].join(" ");
        let code = format!("7 | {}\n  | {:65}^^^^ this", words(14), "");
        assert_eq!(
            at_60(&format!("{code}\n  = note: {}", words(12))),
            format!("{code}\n  = note: {}\n    {}", words(10), words(2))
        );
    }

    #[test]
    fn links_and_colours_stay_whole() {
        let link = format!("then open  http://localhost{}", "/0".repeat(40));
        let red = format!("\u{1b}[31m{}\u{1b}[0m", ["word"; 12].join(" "));
        assert_eq!([at_60(&link), at_60(&red)], [link, red]);
    }

    #[cfg(unix)]
    #[test]
    fn a_command_is_folded_only_between_its_options() {
        let (first, second) = (r#"--set 'a={ b = "c d" }'"#, r#"--set "it's \" one two""#);
        assert_eq!(
            at_60(&format!(
                "Next    fencepost check model {first} {second} --verbose"
            )),
            format!("Next    fencepost check model {first} \\\n          {second} --verbose")
        );
    }
}
