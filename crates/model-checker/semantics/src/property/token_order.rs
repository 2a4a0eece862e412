//! `token-order`: a later grant carries a token that is not higher.
//!
//! A *grant* is a period in which the lock service has given the lock to a client. Its *token* is the fencing token, which the
//! client *shows* by executing `hold with`. This file has the *monitor* that detects a violation. The monitor keeps its state in
//! numbered *slots*, and its *footprint* lists the slots that it reads and writes.

use fencepost_language::program::{ClientId, Expr, Instruction, LockId, Program};

use super::context::Input;
use super::ghost_state::GhostState;
use super::grant_order::Principal;
use super::layout::{Footprint, Layout, SlotIndex, get, of_lock, set};
use super::monitor::{Monitor, MonitorResult};
use super::uses::{Uses, highest};
use crate::interpreter::observation::Observation;
use crate::slots::{Owner, SlotType};

/// Remembers the highest token of all grants, lock by lock.
///
/// The token of a grant is the first token that its client shows under it, however late. Until then the monitor keeps the range in
/// which the token has to lie. Tokens are stored plus one, so that 0 means no token.
#[derive(Debug)]
pub(super) struct TokenOrder {
    locks: Vec<Tokens>,
}

#[derive(Debug)]
struct Tokens {
    lock: LockId,
    /// The highest token so far, or 0 before the first token.
    highest: SlotIndex,
    pending: Vec<Pending>,
}

/// A client's grant whose token has not been shown yet. All slots are 0 otherwise.
#[derive(Debug)]
struct Pending {
    client: ClientId,
    is_pending: SlotIndex,
    /// The highest token of earlier grants.
    floor: SlotIndex,
    /// The lowest token of later grants.
    ceiling: SlotIndex,
}

impl Pending {
    fn slots(&self) -> [SlotIndex; 3] {
        [self.is_pending, self.floor, self.ceiling]
    }

    /// Sets `is_pending`, `floor` and `ceiling`, in that order.
    fn reset(&self, memory: &mut [u16], values: [u16; 3]) {
        self.slots()
            .into_iter()
            .zip(values)
            .for_each(|(at, value)| set(memory, at, value));
    }
}

impl TokenOrder {
    pub(super) fn new(layout: &mut Layout, program: &Program, uses: &Uses<'_>) -> TokenOrder {
        let mut locks = Vec::new();
        for lock in program.locks.keys() {
            let tokens: Vec<&Expr> = tokens(uses, lock).collect();
            if tokens.is_empty() {
                continue;
            }
            let of = of_lock(program, lock);
            let (max, meaning) = kind(program, &tokens);
            let mut pending = Vec::new();
            for (client, known) in program
                .clients
                .iter_enumerated()
                .filter(|(it, _)| uses.can_hold(*it, lock))
            {
                let (name, owner) = (&known.name, Owner::Client(client));
                pending.push(Pending {
                    client,
                    is_pending: layout.plain(format!("{name}: token{of} not shown yet"), 1, owner),
                    floor: layout.add(
                        format!("{name}: highest earlier token{of}"),
                        max,
                        owner,
                        meaning,
                    ),
                    ceiling: layout.add(
                        format!("{name}: lowest later token{of}"),
                        max,
                        owner,
                        meaning,
                    ),
                });
            }
            let highest = layout.add(format!("highest token{of}"), max, Owner::World, meaning);
            locks.push(Tokens {
                lock,
                highest,
                pending,
            });
        }
        TokenOrder { locks }
    }

    fn of(&self, lock: LockId) -> Option<&Tokens> {
        self.locks.iter().find(|tokens| tokens.lock == lock)
    }
}

/// The token expressions of a lock's `hold`s.
pub(super) fn tokens<'a>(uses: &Uses<'a>, lock: LockId) -> impl Iterator<Item = &'a Expr> {
    uses.lines().filter_map(move |line| match line {
        Instruction::Hold {
            lock: held, with, ..
        } if *held == lock => with.as_ref(),
        _ => None,
    })
}

/// The maximum and type of a token slot. Ranks are unbounded here; the compiler sizes them.
fn kind(program: &Program, tokens: &[&Expr]) -> (u16, SlotType) {
    let mut counters = tokens.iter().filter_map(|token| token.counter_class());
    let Some(class) = counters.next() else {
        let max = tokens
            .iter()
            .map(|token| highest(token).unwrap_or(u16::MAX))
            .max();
        return (max.unwrap_or(0).saturating_add(1), SlotType::Plain);
    };
    let known = &program.classes[class];
    if known.ranks {
        // The value 0 means no token, and 1 is a counter that was never incremented. Neither is renumbered, so the ranks begin at
        // 2.
        (u16::MAX, SlotType::Rank(class, 2))
    } else {
        (known.bound.saturating_add(1), SlotType::Plain)
    }
}

impl Tokens {
    fn of(&self, client: ClientId) -> Option<&Pending> {
        self.pending.iter().find(|it| it.client == client)
    }

    /// Records a token, and returns whether it is the first of its grant and out of order.
    fn show(&self, ghost: &GhostState, memory: &mut [u16], client: ClientId, token: u16) -> bool {
        let Some(own) = self.of(client) else {
            return false;
        };
        let token = token.saturating_add(1);
        let [is_first, floor, ceiling] = own.slots().map(|at| get(memory, at));
        own.reset(memory, [0; 3]);
        set(memory, self.highest, get(memory, self.highest).max(token));
        for other in &self.pending {
            let [1, floor, ceiling] = other.slots().map(|at| get(memory, at)) else {
                continue;
            };
            let order = ghost.ledger.order(self.lock);
            let rank = |client| order.map_or(0, |it| it.rank(memory, Principal::Client(client)));
            if rank(other.client) > rank(client) {
                set(memory, other.floor, floor.max(token));
            } else if is_first == 1 && (ceiling == 0 || token < ceiling) {
                set(memory, other.ceiling, token);
            }
        }
        token <= floor || ceiling != 0 && ceiling <= token
    }
}

impl Monitor for TokenOrder {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        if let Some((lock, client)) = input.grant
            && let Some(tokens) = self.of(lock)
            && let Some(own) = tokens.of(client)
        {
            own.reset(memory, [1, get(memory, tokens.highest), 0]);
        }
        match *input.seen {
            Observation::Held {
                client,
                lock,
                token: Some(token),
                ..
            } => self
                .of(lock)
                .is_some_and(|it| it.show(ghost, memory, client, token))
                .into(),
            Observation::Idle(client, lock) => {
                if let Some(own) = self.of(lock).and_then(|it| it.of(client)) {
                    own.reset(memory, [0; 3]);
                }
                MonitorResult::Holds
            }
            _ => MonitorResult::Holds,
        }
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, client)) = input.grant
            && let Some(tokens) = self.of(lock)
        {
            footprint.read(tokens.highest);
            tokens
                .of(client)
                .into_iter()
                .flat_map(Pending::slots)
                .for_each(|at| footprint.change(at));
        }
        match *input.seen {
            Observation::Held { client, lock, .. } => {
                if let Some(tokens) = self.of(lock) {
                    if let Some(order) = ghost.ledger.order(lock) {
                        order.add_reads(ghost.threads(client).start, footprint);
                    }
                    footprint.change(tokens.highest);
                    tokens
                        .pending
                        .iter()
                        .flat_map(Pending::slots)
                        .for_each(|at| footprint.change(at));
                }
            }
            Observation::Idle(client, lock) => {
                let own = self.of(lock).and_then(|it| it.of(client));
                own.into_iter()
                    .flat_map(Pending::slots)
                    .for_each(|at| footprint.write(at));
            }
            _ => {}
        }
    }
}
