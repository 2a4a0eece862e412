//! Checks `token-order` for one lock: a later grant must carry a higher fencing token.
//!
//! The token of a grant is the first one that its client shows. Until then the monitor keeps the open interval in
//! which it must lie. Tokens are stored plus one, so that 0 is none.
//!
//! A *grant* is a period in which a client has the lock from a quorum of servers, and the client *shows* its token with `hold …
//! with`. The strings here are names of Promela variables, and `n_` is a scratch variable.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{ClientId, Instruction, LockId};
use fencepost_semantics::next_state::SlotType;
use fencepost_semantics::property::Property;

use super::grants::Grants;
use super::shared::Context;
use crate::syntax::{Block, clear, if_else, set, set_if, set_max, when};
use crate::variables::Variables;

#[derive(Default)]
pub(super) struct Tokens {
    highest: String,
    /// For each client, three variables: whether the client has yet to show its token, the highest token of an earlier grant, and
    /// the lowest token of a later grant.
    intervals: BTreeMap<ClientId, [String; 3]>,
}

impl Tokens {
    pub(super) fn new(cx: &Context<'_>, id: LockId, variables: &mut Variables) -> Tokens {
        let shown = cx.uses.lines().filter_map(|line| match line {
            Instruction::Hold { lock, with, .. } if *lock == id => with.as_ref(),
            _ => None,
        });
        let shown: Vec<_> = shown.collect();
        if shown.is_empty() || !cx.asked.contains(Property::TokenOrder) {
            return Tokens::default();
        }
        let meaning = match shown.iter().find_map(|it| it.counter_class()) {
            Some(class) if cx.program.classes[class].ranks => SlotType::Rank(class, 2),
            _ => SlotType::Plain,
        };
        let lock = &cx.program.locks[id].name;
        let highest = variables.declare(&format!("highest token of {lock}"), u32::MAX, 0, meaning);
        let holders = cx.clients().filter(|it| cx.uses.can_hold(it.0, id));
        let intervals = holders.map(|(client, name)| {
            let pending = variables.number(&format!("token of {name} in {lock} not shown"), 1);
            let [floor, ceiling] = ["earlier", "later"].map(|side| {
                variables.declare(
                    &format!("{side} token than {name} in {lock}"),
                    u32::MAX,
                    0,
                    meaning,
                )
            });
            (client, [pending, floor, ceiling])
        });
        Tokens {
            highest,
            intervals: intervals.into_map(),
        }
    }

    pub(super) fn begin(&self, client: ClientId) -> Block {
        match self.intervals.get(&client) {
            Some([pending, floor, ceiling]) => {
                vec![set(pending, 1), set(floor, &self.highest), set(ceiling, 0)]
            }
            None => Vec::new(),
        }
    }

    pub(super) fn end(&self, client: ClientId) -> Block {
        clear(self.intervals.get(&client).into_iter().flatten())
    }

    /// Checks a token that the client shows against its interval, and narrows the intervals of the clients that have yet to show a
    /// token.
    pub(super) fn show(
        &self,
        cx: &Context<'_>,
        grants: &Grants,
        client: ClientId,
        token: &str,
    ) -> Block {
        let Some([is_first, floor, ceiling]) = self.intervals.get(&client) else {
            return Vec::new();
        };
        let mut block = vec![
            set("n_", format!("{token} + 1")),
            set_max(&self.highest, "n_"),
        ];
        block.extend(cx.violate(
            Property::TokenOrder,
            &format!("(n_ <= {floor} || ({ceiling} && {ceiling} <= n_))"),
        ));
        for (other, [pending, floor, ceiling]) in self.intervals.iter().filter(|it| *it.0 != client)
        {
            let is_later = format!("({} > {})", grants.number(*other), grants.number(client));
            let lowers = format!("({is_first} && (!{ceiling} || n_ < {ceiling}))");
            block.extend(when(
                pending,
                if_else(
                    &is_later,
                    vec![set_max(floor, "n_")],
                    vec![set_if(&lowers, ceiling, "n_")],
                ),
            ));
        }
        block.extend(self.end(client));
        block
    }
}
