//! Measures indentation that may contain tabs, and detects code whose block structure depends on the width of a tab.

/// The distance between tab stops. [`Levels`] rejects code whose structure depends on it.
const TAB_WIDTH: usize = 8;

/// The number of columns that this start of a line occupies, with tabs expanded.
pub(crate) fn width(prefix: &str) -> usize {
    prefix.chars().fold(0, |column, character| match character {
        '\t' => (column + 1).next_multiple_of(TAB_WIDTH),
        _ => column + 1,
    })
}

/// The indentation of the open blocks, outermost first.
#[derive(Default)]
pub(super) struct Levels<'a>(Vec<&'a str>);

impl<'a> Levels<'a> {
    /// Records the next line's indentation. Returns `false` if narrower tabs would put the line in a
    /// different block.
    pub(super) fn enter(&mut self, indent: &'a str) -> bool {
        let column = width(indent);
        // Close each block that is indented at least as far as this line. Every comparison is made twice: with tabs of `TAB_WIDTH`
        // columns, and with tabs of one column. The two results must agree.
        let mut is_consistent = true;
        while let Some(open) = self.0.last() {
            let order = width(open).cmp(&column);
            is_consistent &= order == open.chars().count().cmp(&indent.chars().count());
            if order.is_lt() {
                break;
            }
            self.0.pop();
        }
        self.0.push(indent);
        is_consistent
    }
}
