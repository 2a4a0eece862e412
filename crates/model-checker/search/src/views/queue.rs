//! The open queue: a `queue of client` of which a view keeps only the head and the places of its own clients.
//!
//! Any other queue of clients is kept whole, as a row of names, so enough clients overflow it.
//!
//! The actor may join the open queue and test itself with `in`. Code may also use `remove`, `is empty`, `first of`
//! and, outside guards, `first … where`. A step may remove or search only once, so it depends on at most one more
//! hidden member. The search places that member directly behind the head, and lets it both pass and fail any test of
//! its table entries.
//!
//! A *view* is the global state together with two clients. It stands for states with any number of further clients, the
//! *outsiders*. The view's own two clients are known, and any other member of the queue is *hidden*. The *actor* is the client that
//! takes a step. A *guard* is a condition that decides whether a step is enabled.

use fencepost_compiler::Compiled;
use fencepost_language::analysis::types::contains;
use fencepost_language::program::operands::Operand;
use fencepost_language::program::{Expr, Instruction, Literal, Place, Program, Type, Variable};
use fencepost_semantics::next_state::NextState;

use super::Unsupported;
use super::sites::{self, Site};

/// The capacity that an open queue needs: two clients, a hidden head and one further hidden member.
const ROOM: u8 = 4;

/// A queue that is only used in ways that depend on at most one hidden member behind its head.
#[derive(Clone, Debug)]
pub(super) struct OpenQueue {
    /// The name of the queue, in the form `service.variable`.
    pub(super) name: String,
    /// Whether code looks for its first member that passes a test.
    pub(super) is_searched: bool,
    capacity: u8,
}

pub(super) fn is_client_queue(ty: &Type) -> bool {
    matches!(ty, Type::Queue(member, _) if **member == Type::Client)
}

/// The bound local and the test of `first k in q where …` on a queue of clients.
pub(super) fn search(expr: &Expr) -> Option<(u16, &Expr)> {
    match expr {
        Expr::First(queue, Some((local, test))) if is_client_queue(&queue.ty) => {
            Some((*local, test))
        }
        _ => None,
    }
}

impl OpenQueue {
    /// Returns the program's queue of clients, if there is one. An error says why the queue must be kept whole.
    pub(super) fn of(program: &Program) -> Result<Option<OpenQueue>, Unsupported> {
        let sites = sites::all(program);
        let uses = |site: &&Site<'_>| site.places().any(|it| is_client_queue(&it.ty));
        let Some(first) = sites.iter().find(uses) else {
            return Ok(None);
        };
        sites.iter().try_for_each(check_uses)?;
        let has_queue = |it: &&Variable| contains(&it.ty, &is_client_queue);
        if sites::variables(program).filter(has_queue).count() > 1 {
            return Err(first.unsupported("a second queue of clients"));
        }
        let mut stored_once = program.services.iter().flat_map(|service| {
            let state = service.state.iter().filter(|_| service.servers == 1);
            state.chain(&service.shared).map(move |it| (service, it))
        });
        let Some((service, variable)) = stored_once.find(|it| is_client_queue(&it.1.ty)) else {
            return Err(first.unsupported(
                "a queue of clients in a client, a table, a record or several servers",
            ));
        };
        let Type::Queue(_, capacity @ ROOM..) = variable.ty else {
            return Err(first.unsupported(format!("a queue for fewer than {ROOM} clients")));
        };
        if let Some(site) = sites::repeated_in_a_step(program, looks_behind_the_head) {
            return Err(site.unsupported(
                "a step that removes from a queue of clients, or searches it, more than once",
            ));
        }
        Ok(Some(OpenQueue {
            name: format!("{}.{}", service.name, variable.name),
            is_searched: sites
                .iter()
                .flat_map(Site::expressions)
                .any(|it| search(it).is_some()),
            capacity,
        }))
    }

    pub(super) fn slots(&self, model: &Compiled) -> Result<QueueSlots, Unsupported> {
        let name = format!("length of {}", self.name);
        let length = model.slots().iter().position(|it| it.name == name);
        Ok(QueueSlots {
            length: length.ok_or_else(|| Unsupported::new(format!("the queue `{}`", self.name)))?,
            capacity: self.capacity.into(),
        })
    }
}

/// Rejects every use of a queue of clients that is not listed here.
fn check_uses(site: &Site<'_>) -> Result<(), Unsupported> {
    let mut accepted: Vec<&Place> = Vec::new();
    match site.line {
        Some(Instruction::Push(queue, member)) if site.is_actor(member) => accepted.push(queue),
        Some(Instruction::Remove(queue, _)) => accepted.push(queue),
        _ => {}
    }
    for expr in site.expressions() {
        match expr {
            Expr::In(member, queue) if site.is_actor(member) => accepted.push(queue),
            Expr::First(queue, test) if test.is_none() || !site.is_guard() => accepted.push(queue),
            Expr::Is(length, zero) if **zero == Expr::Value(Literal::Number(0)) => {
                if let Expr::LengthOf(queue) = &**length {
                    accepted.push(queue);
                }
            }
            _ => {}
        }
    }
    let mut queues = site.places().filter(|it| is_client_queue(&it.ty));
    if queues.all(|queue| accepted.iter().any(|it| std::ptr::eq(*it, queue))) {
        Ok(())
    } else {
        Err(site.unsupported("a use of a queue of clients that depends on all its members"))
    }
}

/// The number of hidden members behind the head on which a line can depend.
fn looks_behind_the_head(line: &Instruction) -> usize {
    let removes = matches!(line, Instruction::Remove(queue, _) if is_client_queue(&queue.ty));
    let searches = line.expressions().filter_map(search).count();
    // A search inside another test is repeated.
    let tests = line
        .operands()
        .filter(|it| matches!(it, Operand::Binder(_)));
    usize::from(removes) + searches * tests.count()
}

/// The slots of the open queue: its length, then each member's number plus 1.
#[derive(Clone, Copy, Debug)]
pub(super) struct QueueSlots {
    length: usize,
    capacity: usize,
}

impl QueueSlots {
    pub(super) fn contains(self, slot: usize) -> bool {
        (self.length..=self.length + self.capacity).contains(&slot)
    }

    pub(super) fn members(self, state: &[u16]) -> &[u16] {
        &state[self.length + 1..][..state[self.length].into()]
    }

    /// Inserts a member at an index, or at the end if the queue is shorter.
    pub(super) fn insert(self, state: &mut [u16], index: usize, member: u16) {
        let last = usize::from(state[self.length]);
        state[self.length] += 1;
        let behind = &mut state[self.length + 1..][index.min(last)..=last];
        behind.rotate_right(1);
        behind[0] = member;
    }

    pub(super) fn has_duplicates(self, state: &[u16]) -> bool {
        let members = self.members(state);
        (0..members.len()).any(|it| members[..it].contains(&members[it]))
    }
}
