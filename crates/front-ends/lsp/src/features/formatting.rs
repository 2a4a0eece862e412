//! Formats a document in the same way as `fencepost fmt`.

use fencepost_loader::formatted::Formatted;
use gen_lsp_types::TextEdit;

use crate::analysis::Analysis;
use crate::text::Edit;

/// Returns the edits that format the document, or `None` if it has syntax errors. The edit leaves out the unchanged lines at the
/// start and at the end, so that the editor's cursor and bookmarks stay where they are.
pub(crate) fn edits(analysis: &Analysis) -> Option<Vec<TextEdit>> {
    let text = analysis.content().to_owned();
    let Formatted { before, after, .. } = Formatted::of_text(&analysis.text.origin, text).ok()?;
    if before == after {
        return Some(Vec::new());
    }
    let start = common(
        before
            .split_inclusive('\n')
            .zip(after.split_inclusive('\n')),
    );
    let [old, new] = [&before, &after].map(|it| it[start..].split_inclusive('\n').rev());
    let end = common(old.zip(new));
    let edit = Edit::new(start..before.len() - end, &after[start..after.len() - end]);
    Some(vec![analysis.lines().edit(&edit)])
}

/// Returns the total length in bytes of the lines before the first pair that differs.
fn common<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> usize {
    let equal = pairs.take_while(|(one, other)| one == other);
    equal.map(|(line, _)| line.len()).sum()
}
