//! The galloping search of the rules.

#[path = "../../src/check/cursor.rs"]
mod cursor;

#[test]
fn a_cursor_finds_every_point_from_every_other() {
    for length in 0..20 {
        let (items, cursor) = (Vec::from_iter(0..length), cursor::Cursor::default());
        for from in 0..=length {
            for point in (0..=length).flat_map(|to| [from, to]) {
                assert_eq!(cursor.partition_point(&items, |it| *it < point), point);
            }
        }
    }
}
