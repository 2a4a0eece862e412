//! Byte offsets and the protocol's positions.

#[allow(
    dead_code,
    reason = "the other tests reach the rest through the server"
)]
#[path = "../../src/text.rs"]
mod text;

use gen_lsp_types as lsp;

use text::Lines;

#[test]
fn columns_count_utf16_units_and_every_line_break_ends_a_line() {
    let text = "é🔒a\r\nb\rc\nd";
    let lines = Lines::new(text);
    for (word, line, character) in [('a', 0, 3), ('b', 1, 0), ('c', 2, 0), ('d', 3, 0)] {
        let (offset, position) = (text.find(word).unwrap(), lsp::Position { line, character });
        assert_eq!(lines.position(offset), position);
        assert_eq!(lines.offset(position), offset);
    }
}

#[test]
fn a_position_outside_the_text_means_the_nearest_one_inside() {
    let lines = Lines::new("🔒\r\nb");
    let offset = |line, character| lines.offset(lsp::Position { line, character });
    assert_eq!([offset(0, 1), offset(0, 9), offset(7, 0)], [0, 4, 7]);
}
