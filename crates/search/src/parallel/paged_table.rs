//! Notes about states, by their numbers: cheap for a few states, and for all of them.

/// How many states share a sheet. Their numbers follow one another, which says nothing about them.
const SHEET: usize = 64;

/// A note for each number, [`Default`] where none was made.
#[derive(Debug)]
pub(super) struct Sheets<T>(Vec<Option<Box<[T; SHEET]>>>);

impl<T: Copy + Default> Sheets<T> {
    /// No notes yet about numbers below this.
    pub(super) fn new(end: u32) -> Sheets<T> {
        let sheets = (end as usize).div_ceil(SHEET);
        Sheets((0..sheets).map(|_| None).collect())
    }

    /// What is noted of a number.
    #[inline]
    pub(super) fn get(&self, number: u32) -> T {
        let sheet = &self.0[number as usize / SHEET];
        sheet
            .as_ref()
            .map_or_else(T::default, |sheet| sheet[number as usize % SHEET])
    }

    /// The note about a number, to be changed.
    #[inline]
    pub(super) fn at(&mut self, number: u32) -> &mut T {
        let sheet = &mut self.0[number as usize / SHEET];
        let sheet = sheet.get_or_insert_with(|| Box::new([T::default(); SHEET]));
        &mut sheet[number as usize % SHEET]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_is_about_one_number() {
        let mut notes = Sheets::new(1000);
        assert_eq!(notes.get(999), 0);
        *notes.at(999) = 7;
        *notes.at(64) += 1;
        assert_eq!(
            [63, 64, 65, 998, 999].map(|number| notes.get(number)),
            [0, 1, 0, 0, 7]
        );
    }
}
