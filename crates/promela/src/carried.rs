//! What properties remember of a message: it knows what its sender knew when it was sent.

use super::kept::Bearer;
use super::text::{Block, set};
use super::world::Maker;

impl Maker<'_> {
    /// What properties remember of what one thread or message does goes over to another.
    fn knows(&self, from: u8, to: u8) -> Block {
        let lasts = self.books.lasts.iter().filter(|((of, _), _)| *of == to);
        let known = lasts.filter_map(|((_, data), last)| {
            let from = self.books.lasts.get(&(from, *data))?;
            Some(set(last, from))
        });
        known.collect()
    }

    /// Likewise, what depends on the grant under which it is done.
    fn acts_under(&self, from: Bearer, to: Bearer) -> Block {
        let mut block = Vec::new();
        for ((lock, bearer), rank) in &self.books.ranks {
            if *bearer == to {
                let from = self.books.ranks.get(&(*lock, from));
                block.push(set(rank, from.map_or("0", String::as_str)));
            }
        }
        for ((data, bearer), bit) in &self.books.overtaken {
            if *bearer == to
                && let Some(from) = self.books.overtaken.get(&(*data, from))
            {
                block.push(set(bit, from));
            }
        }
        block
    }

    /// A message knows what its sender knows.
    pub(super) fn sent(&self, letter: u8, thread: u8, operation: u8) -> Block {
        let lasts = self.books.lasts.iter().filter(|((of, _), _)| *of == letter);
        let mut block: Block = lasts
            .map(|((_, data), last)| set(last, &self.basis(thread, *data)))
            .collect();
        block.extend(self.acts_under(self.bearer(thread), Bearer::Letter(letter)));
        block.extend(self.gives_back(letter, operation));
        block
    }

    /// A thread knows what its message has learned.
    pub(super) fn heard(&self, letter: u8, thread: u8) -> Block {
        let lasts = self.books.lasts.iter().filter(|((of, _), _)| *of == letter);
        lasts
            .map(|((_, data), last)| self.hands_over(last, thread, *data))
            .collect()
    }

    /// What is remembered of a message is forgotten.
    pub(super) fn gone(&self, letter: u8) -> Block {
        let mut block = Vec::new();
        for lock in (0u8..).zip(&self.program.locks).map(|(lock, _)| lock) {
            block.extend(self.leaves_order(lock, Bearer::Letter(letter)));
        }
        block.extend(self.blank_books(letter));
        block
    }

    fn blank_books(&self, letter: u8) -> Block {
        let ranks = self.books.ranks.iter();
        let ranks = ranks.filter(|((_, of), _)| *of == Bearer::Letter(letter));
        let overtaken = self.books.overtaken.iter();
        let overtaken = overtaken.filter(|((_, of), _)| *of == Bearer::Letter(letter));
        let lasts = self.books.lasts.iter().filter(|((of, _), _)| *of == letter);
        let late = self.books.late.iter().filter(|((_, of), _)| *of == letter);
        let all = ranks
            .map(|(_, name)| name)
            .chain(overtaken.map(|(_, name)| name))
            .chain(lasts.map(|(_, name)| name))
            .chain(late.map(|(_, name)| name));
        all.map(|name| set(name, "0")).collect()
    }

    /// A message has moved up to another place.
    pub(super) fn renumbered(&self, from: u8, to: u8) -> Block {
        let mut block = self.knows(from, to);
        block.extend(self.acts_under(Bearer::Letter(from), Bearer::Letter(to)));
        for ((lock, of), late) in &self.books.late {
            if *of == to
                && let Some(from) = self.books.late.get(&(*lock, from))
            {
                block.push(set(late, from));
            }
        }
        block.extend(self.blank_books(from));
        block
    }
}
