//! The monitor of `token-order` in Promela.

use fencepost_language::program::Instruction;
use fencepost_semantics::property::Property;

use super::kept::Bearer;
use super::shape::Scalar;
use super::text::{Block, set, when};
use super::world::Maker;

impl Maker<'_> {
    pub(super) fn open_tokens_of(&mut self, lock: u8, name: &str, token: Scalar) {
        let program = self.program;
        let declare = |maker: &mut Self, words: String| {
            let shape = super::shape::Shape::One(Scalar {
                none: true,
                ..token
            });
            maker
                .declare(&words, shape, vec!["none".to_owned()])
                .numbers()
                .remove(0)
        };
        let highest = declare(self, format!("highest token of {name}"));
        self.books.tokens.insert(lock, highest);
        for (client, who) in (0..).zip(&program.clients) {
            let mut lines = who
                .threads
                .clone()
                .flat_map(|thread| program.lines_of(thread));
            if lines.any(|line| matches!(line, Instruction::Hold { lock: it, .. } if *it == lock)) {
                let unshown = self.one(&format!("token of {} in {name} not shown", who.name), 1, 0);
                let [floor, ceiling] = ["earlier", "later"]
                    .map(|it| declare(self, format!("{it} token than {} in {name}", who.name)));
                self.books
                    .unshown
                    .insert((lock, client), [unshown, floor, ceiling]);
            }
        }
    }

    /// A client's token is awaited from now on, or no longer.
    pub(super) fn awaits_token(&self, lock: u8, client: u8, is_awaited: bool) -> Block {
        let Some(variables) = self.books.unshown.get(&(lock, client)) else {
            return Vec::new();
        };
        let values = if is_awaited {
            ["1", &self.books.tokens[&lock], "none"]
        } else {
            ["0", "none", "none"]
        };
        variables
            .iter()
            .zip(values)
            .map(|(to, value)| set(to, value))
            .collect()
    }

    pub(super) fn shows_token(&self, lock: u8, client: u8, token: &str) -> Block {
        let mut block = Vec::new();
        let Some([is_first, floor, ceiling]) = self.books.unshown.get(&(lock, client)) else {
            return block;
        };
        let is_outside = format!(
            "({floor} != none && {token} <= {floor} || {ceiling} != none && {ceiling} <= {token})"
        );
        self.judge(Property::TokenOrder, &is_outside, &mut block);
        let keep = |at: &str, order: &str| {
            when(
                format!("({at} == none || {token} {order} {at})"),
                vec![set(at, token)],
            )
        };
        block.push(keep(&self.books.tokens[&lock], ">"));
        for (&(of, other), [unshown, floor, ceiling]) in &self.books.unshown {
            if of == lock && other != client {
                let [own, its] =
                    [client, other].map(|it| &self.books.ranks[&(lock, Bearer::Client(it))]);
                block.push(when(
                    format!("({unshown} && {its} > {own})"),
                    vec![keep(floor, ">")],
                ));
                block.push(when(
                    format!("({unshown} && {its} <= {own} && {is_first})"),
                    vec![keep(ceiling, "<")],
                ));
            }
        }
        block.extend(self.awaits_token(lock, client, false));
        block
    }
}
