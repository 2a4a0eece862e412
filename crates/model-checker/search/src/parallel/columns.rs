//! Batches of packed states in column-major order, and selections from them.
//!
//! The search applies each operation to a whole batch before the next, as a vectorised query engine does (Boncz,
//! Zukowski and Nes, "MonetDB/X100", 2005). The loops are short and have few branches, and their cache misses overlap.
//!
//! A *packed* state is a list of 64-bit words, and a *field* is the place of one variable of the model in those words. Column `n` has
//! word `n` of every state of the batch. A *selection* lists the indices of some states of the batch.

use super::pack::Field;

/// States per batch. A `u8` indexes a column without a bounds check.
pub(super) const BATCH: usize = 1 << u8::BITS;

/// One value for each state of a batch.
pub(super) type Column<T> = [T; BATCH];

/// At most [`BATCH`] states, as one column per word.
#[derive(Clone, Debug)]
pub(super) struct Columns {
    pub(super) words: Vec<Column<u64>>,
    pub(super) len: usize,
}

impl Columns {
    pub(super) fn new(words: usize) -> Columns {
        Columns {
            words: vec![[0; BATCH]; words],
            len: 0,
        }
    }

    /// Replaces the states by at most [`BATCH`] others.
    pub(super) fn load<'a>(&mut self, states: impl IntoIterator<Item = &'a [u64]>) {
        self.len = 0;
        for state in states {
            for (column, word) in self.words.iter_mut().zip(state) {
                column[self.len] = *word;
            }
            self.len += 1;
        }
    }

    /// As [`Columns::load`], from the words of one state after the other.
    pub(super) fn load_concatenated(&mut self, states: &[u64]) {
        let words = self.words.len();
        self.len = states.len() / words;
        for (word, column) in self.words.iter_mut().enumerate() {
            for (own, state) in column.iter_mut().zip(states.chunks_exact(words)) {
                *own = state[word];
            }
        }
    }

    /// The inverse of [`Columns::load_concatenated`].
    pub(super) fn store_concatenated(&self, states: &mut [u64]) {
        let words = self.words.len();
        for (word, column) in self.words.iter().enumerate() {
            for (own, state) in column.iter().zip(states.chunks_exact_mut(words)) {
                state[word] = *own;
            }
        }
    }

    /// Replaces the states by the selected ones of another batch.
    pub(super) fn gather(&mut self, from: &Columns, selection: &[u8]) {
        self.len = selection.len();
        for (own, all) in self.words.iter_mut().zip(&from.words) {
            for (word, index) in own.iter_mut().zip(selection) {
                *word = all[usize::from(*index)];
            }
        }
    }

    /// The inverse of [`Columns::gather`].
    pub(super) fn scatter(&self, to: &mut Columns, selection: &[u8]) {
        for (own, all) in self.words.iter().zip(&mut to.words) {
            for (word, index) in own.iter().zip(selection) {
                all[usize::from(*index)] = *word;
            }
        }
    }

    #[inline]
    pub(super) fn state(&self, index: u8) -> impl Iterator<Item = u64> {
        self.words.iter().map(move |it| it[usize::from(index)])
    }

    /// The function from a state's index to its value of a field.
    #[inline]
    pub(super) fn field(&self, field: Field) -> impl Fn(u8) -> u16 {
        let column = &self.words[usize::from(field.word)];
        move |index| field.in_word(column[usize::from(index)])
    }

    pub(super) fn all(&self) -> Selection {
        Selection::first(self.len)
    }
}

/// One bit for each state of a batch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct StateSet(pub(super) [u64; BATCH / 64]);

impl StateSet {
    #[inline]
    pub(super) fn of(indices: &[u8]) -> StateSet {
        if indices.len() == BATCH {
            return StateSet([u64::MAX; BATCH / 64]);
        }
        let mut set = StateSet::default();
        for index in indices {
            set.0[usize::from(index / 64)] |= 1 << (index % 64);
        }
        set
    }

    pub(super) fn first(self) -> Option<u8> {
        Selection::from(self).first().copied()
    }

    pub(super) fn contains(self, index: u8) -> bool {
        let StateSet(words) = self;
        words[usize::from(index / 64)] >> (index % 64) & 1 == 1
    }

    #[inline]
    pub(super) fn and(self, other: StateSet) -> StateSet {
        StateSet(std::array::from_fn(|at| self.0[at] & other.0[at]))
    }

    #[inline]
    pub(super) fn or(self, other: StateSet) -> StateSet {
        StateSet(std::array::from_fn(|at| self.0[at] | other.0[at]))
    }

    #[inline]
    pub(super) fn without(self, other: StateSet) -> StateSet {
        StateSet(std::array::from_fn(|at| self.0[at] & !other.0[at]))
    }
}

/// Ascending indices into a batch.
#[derive(Clone, Debug)]
pub(super) struct Selection {
    indices: Column<u8>,
    len: usize,
}

const ASCENDING: Column<u8> = {
    let (mut indices, mut index) = ([0; BATCH], u8::MAX);
    while index > 0 {
        indices[index as usize] = index;
        index -= 1;
    }
    indices
};

impl Default for Selection {
    fn default() -> Selection {
        Selection::first(0)
    }
}

impl From<StateSet> for Selection {
    fn from(set: StateSet) -> Selection {
        let mut selection = Selection::default();
        selection.assign(set);
        selection
    }
}

impl Selection {
    #[inline]
    pub(super) fn first(len: usize) -> Selection {
        Selection {
            indices: ASCENDING,
            len,
        }
    }

    /// Sets this to the members of `from` that pass a test, without a branch on its result.
    #[inline]
    pub(super) fn select(&mut self, from: &[u8], mut keeps: impl FnMut(u8) -> bool) {
        let mut len = 0;
        for index in from {
            // Always write the index, and keep it by advancing `len`. The remainder changes nothing, but avoids a bounds check.
            self.indices[len % BATCH] = *index;
            len += usize::from(keeps(*index));
        }
        self.len = len;
    }

    /// Sets this to the members of a set.
    #[inline]
    pub(super) fn assign(&mut self, set: StateSet) {
        let mut len = 0;
        for (first, mut bits) in [0, 64, 128, 192].into_iter().zip(set.0) {
            while bits != 0 {
                self.indices[len % BATCH] = first | bits.trailing_zeros().to_le_bytes()[0];
                (len, bits) = (len + 1, bits & (bits - 1));
            }
        }
        self.len = len;
    }

    /// Keeps the members that pass a test. It gets each one's position in the selection, and its index.
    #[inline]
    pub(super) fn retain(&mut self, mut keeps: impl FnMut(usize, u8) -> bool) {
        let mut len = 0;
        for position in 0..self.len.min(BATCH) {
            let index = self.indices[position];
            self.indices[len % BATCH] = index;
            len += usize::from(keeps(position, index));
        }
        self.len = len;
    }
}

impl std::ops::Deref for Selection {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        &self.indices[..self.len]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selections_keep_their_order_up_to_a_full_batch() {
        let mut selection = Selection::default();
        selection.select(&Selection::first(BATCH), |_| true);
        assert!(selection.iter().copied().eq(0..=u8::MAX));
        selection.retain(|_, index| index % 85 == 0);
        assert_eq!(*selection, [0, 85, 170, 255]);
        selection.retain(|position, _| position != 1);
        assert_eq!(*selection, [0, 170, 255]);
        selection.assign(StateSet::of(&selection).without(StateSet::of(&[0, 1])));
        assert_eq!(*selection, [170, 255]);
    }
}
