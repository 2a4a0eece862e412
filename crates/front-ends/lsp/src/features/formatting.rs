//! Formatting, as by `fencepost fmt`.

use fencepost_loader::formatted::Formatted;
use gen_lsp_types::TextEdit;

use crate::analysis::Analysis;
use crate::text::Edit;

/// `None` if there are syntax errors. Unchanged lines at both ends are left out, so that the cursor and marks stay.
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

/// The length of the leading pairs of equal lines.
fn common<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> usize {
    let equal = pairs.take_while(|(one, other)| one == other);
    equal.map(|(line, _)| line.len()).sum()
}
