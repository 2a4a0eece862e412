//! The constructs that a model may use if it is to be proved for any number of clients.
//!
//! The proof works on *views*, each of which is the global state and two clients (see `mod.rs`). All other clients are *hidden*.
//! The *actor* of a step is the client that takes it, or on whose behalf a server takes it. A *site* is a line or condition of the
//! model's code, and a *place* is a variable or a part of a variable. A *grant* is one period in which a client has the lock,
//! a *promise* is one server's lease to a client, and a *belief* is a client's own view that it holds the lock. A *notice* is a
//! notification from a server. An *open* queue is a queue of clients of which a view keeps only the head and the places of its own
//! clients.
//!
//! Together, the accepted constructs ensure that a step depends only on the global state and on its actor. They also ensure that its
//! effect on another client depends only on those two and on that client. A construct that is not listed here is rejected.
//!
//! - **Clients of one kind, each on its own node.** They pass the conditions of symmetry reduction. The programs for
//!   two, three and four clients have the same code, and the same slots per client.
//! - **Threads, handlers, calls, waiting operations, and a client's own variables.** They read the global state and
//!   their own client.
//! - **Numbers, choices, timers, merged instants, records, and collections without sets of clients or ids.** A view
//!   has their exact values. A count of clients grows through hidden clients too, until it is capped or overflows.
//! - **Variables that name a client, and ids.** Only equality is observable. A view records which hidden names are
//!   equal, and an id's creator does not matter.
//! - **Counters.** Only their order is observable. If a counter is incremented while another counter is higher, the view that has
//!   both counters shows it.
//! - **A server's table per client.** A step reads only the entry of its actor: the caller, or the client of `for any
//!   client`. It may assign any entry, which affects that client alone.
//! - **Notices.** Delivery changes only the recipient. If a queue overflows, the search is repeated with handlers
//!   that run any number of times.
//! - **Delayed, lost and duplicated messages.** A connection belongs to one client.
//! - **Urgency, priorities and the start of a tick.** Other clients can only block a step or the tick, so leaving
//!   them out adds behaviour.
//! - **Pauses, crashes, restarts, declared faults, and partitions among servers.** A fault has one client as its
//!   actor, or affects each client separately. Budgets are global, and stay bounds for all clients together.
//! - **Clock rates, offsets and jumps.** Skew is bounded pair by pair. No clock in a view is assumed to be the exact
//!   one.
//! - **Grants to the actor.** Promises and beliefs are stored per client, never derived. An overlap has two parties.
//! - **Grants to other clients, if each lock is stored once, no step has two grants, and none uses `promised` or
//!   `copy of`.** If the variable named someone else, the grant is new. Otherwise the recipient already has the
//!   latest grant, so a renewal and a new grant look alike.
//! - **The order of grants.** Each grant in a view records whether it is the latest, and whether a write has
//!   overtaken it.
//! - **Data that is stored once, snapshots and versions.** A write outdates each client's bases and snapshots
//!   separately. A thread that serves snapshots keeps them in its locals, so its requests change no other client.
//! - **One `queue of client` with room for at least 4.** See `queue.rs`. The proof assumes that the queue has room
//!   for every client.
//! - **Any other queue of clients.** All its members are names in the view, so its length is exact, and enough
//!   clients overflow it.

use fencepost_language::analysis::types::contains;
use fencepost_language::program::operands::{Access, Operand};
use fencepost_language::program::{
    Base, ClientId, Domain, Expr, Instruction, Literal, Machine, PathStep, Place, Program, Type,
};

use super::Unsupported;
use super::queue::{self, OpenQueue};
use super::sites::{self, Site, is_local};

/// The result of a check. The error is the name of a construct that is not accepted.
type Verdict = Result<(), &'static str>;

/// What the abstraction must know about an accepted program.
#[derive(Clone, Debug)]
pub(super) struct Scope {
    pub(super) queue: Option<OpenQueue>,
    /// Why a queue of clients is kept whole, which explains its overflow.
    pub(super) closed_queue: Option<Unsupported>,
}

impl Scope {
    /// Checks that the program uses only accepted constructs. `others` are the same model with other numbers of clients.
    pub(super) fn of(program: &Program, others: &[&Program]) -> Result<Scope, Unsupported> {
        check_environment(program).map_err(Unsupported::new)?;
        let (queue, closed_queue) = match OpenQueue::of(program) {
            Ok(queue) => (queue, None),
            Err(reason) => (None, Some(reason)),
        };
        let sites = sites::all(program);
        for site in &sites {
            check_site(program, site, queue.is_some()).map_err(|it| site.unsupported(it))?;
        }
        others
            .iter()
            .try_for_each(|it| check_same_code(program, it))?;
        for variable in sites::variables(program) {
            let named = |it| Unsupported::new(format!("{it} (`{}`)", variable.name));
            check_type(&variable.ty).map_err(named)?;
            if variable.is_open()
                && contains(&variable.ty, &|it| {
                    matches!(it, Type::Client | Type::Grant(_))
                })
            {
                return Err(named("a variable that starts as any client"));
            }
        }
        if sites.iter().any(hands_over) {
            check_grants(program, &sites)?;
        }
        Ok(Scope {
            queue,
            closed_queue,
        })
    }
}

fn require(condition: bool, otherwise: &'static str) -> Verdict {
    condition.then_some(()).ok_or(otherwise)
}

/// Checks the parts of the model other than its code: its time, clients, partitions and abstractions.
fn check_environment(program: &Program) -> Verdict {
    require(program.timing.is_none(), "a model that sets `time.step`")?;
    require(program.properties.selected.is_none(), "a user property")?;
    let clients = || program.clients.iter();
    require(
        clients().all(|it| it.kind == program.clients[ClientId(0)].kind),
        "clients of several kinds",
    )?;
    require(
        clients().all(|it| program.inhabitants(it.node).count() == 1),
        "a node with several clients",
    )?;
    let mut separable = program
        .adversary
        .partitions()
        .into_iter()
        .flat_map(|it| &it.of);
    require(
        separable.all(|it| matches!(it, Machine::Server(..))),
        "a partition that can cut off a client",
    )?;
    require(
        program.classes.iter().all(|it| it.ranks) && program.keyed_classes().next().is_none(),
        "counters that are not ranked as one class",
    )?;
    require(
        !program.annotations.requests.has_shared_marks(),
        "`serve` with a snapshot in `state` or in a notification",
    )?;
    require(
        !program.has_ambiguous_snapshots(),
        "a snapshot that can be of several values",
    )
}

fn check_site(program: &Program, site: &Site<'_>, has_open_queue: bool) -> Verdict {
    require(
        site.bound_clients.len() <= 1,
        "a rule or fault for two clients",
    )?;
    site.line.map_or(Ok(()), |it| check_line(program, it))?;
    site.expressions().try_for_each(check_expr)?;
    // The test of a search in the open queue may read the tables of the member that it tests.
    let searches = site.expressions().filter_map(queue::search);
    let searches: Vec<_> = searches.filter(|_| has_open_queue).collect();
    let is_tested = |place: &Place, index: &Expr| {
        searches.iter().any(|(member, test)| {
            is_local(index, *member) && test.places().any(|it| std::ptr::eq(it, place))
        })
    };
    site.operands.iter().try_for_each(|operand| match *operand {
        Operand::Place(place, access) => {
            check_place(program, site, place, access)?;
            require(
                client_indexes(place).all(|it| {
                    site.is_actor(it) || access == Access::Overwrite || is_tested(place, it)
                }),
                "reading the table entry of a client other than the caller",
            )
        }
        Operand::Data(data) => require(
            program.replicas(data.first).len() == 1,
            "data that several servers replicate",
        ),
        Operand::Expr(_) | Operand::Binder(_) | Operand::Target(_) => Ok(()),
    })
}

fn check_line(program: &Program, line: &Instruction) -> Verdict {
    match line {
        Instruction::Set(place, _) => require(
            !contains(&place.ty, &|it| matches!(it, Type::Grant(_))),
            "copying grants",
        ),
        // Messages between two servers share one order, whichever client they are for.
        Instruction::Send(call) => {
            let mut links = program.network.links.iter();
            require(
                !links.any(|it| it.from.server.is_some() && it.service == call.service),
                "a delayed message to a service that servers send to",
            )
        }
        Instruction::Step
        | Instruction::Jump(_)
        | Instruction::Branch(..)
        | Instruction::Either(_)
        | Instruction::Under(_)
        | Instruction::Grant { .. }
        | Instruction::Clear(_)
        | Instruction::Revoke(_)
        | Instruction::Raise(_)
        | Instruction::StartTimer(..)
        | Instruction::Push(..)
        | Instruction::Remove(..)
        | Instruction::Read(_)
        | Instruction::Write(..)
        | Instruction::Refuse
        | Instruction::NoAnswer
        | Instruction::Return(_)
        | Instruction::Call(_)
        | Instruction::Notify { .. }
        | Instruction::Await { .. }
        | Instruction::Wait { .. }
        | Instruction::WaitUntil(_)
        | Instruction::WaitAny
        | Instruction::NextTick
        | Instruction::Want(_)
        | Instruction::Hold { .. }
        | Instruction::Drop(_)
        | Instruction::Serve(_)
        | Instruction::Effect(..)
        | Instruction::StartThread(_)
        | Instruction::StopThread(_)
        | Instruction::Stop
        | Instruction::End => Ok(()),
    }
}

/// Whether a line can grant a lock to another client than its actor.
fn hands_over(site: &Site<'_>) -> bool {
    matches!(site.line, Some(Instruction::Grant { to, .. })
        if !site.is_actor(to) && *to != Expr::Value(Literal::None))
}

/// The conditions for a program that hands locks over.
///
/// A view does not have the promise to a hidden client, which decides whether a grant to that client is new or a renewal. With one
/// field and plain promises, a grant is new unless the field names that client already, and then no other client has the latest grant
/// anyway. With one grant per step, the recipient's grant is still the latest after the step.
fn check_grants(program: &Program, sites: &[Site<'_>]) -> Result<(), Unsupported> {
    const WHERE: &str = "where a lock can be granted to a client other than the caller";
    for site in sites {
        if let Some(Instruction::Grant {
            place,
            promised,
            joins,
            ..
        }) = site.line
        {
            let mut locks = program.locks_of(place).map(|it| &program.locks[it]);
            let has_one_field = locks.all(|it| {
                it.quorum <= 1 && (it.shared || program.services[it.service].servers == 1)
            });
            require(has_one_field, "a lock on several servers")
                .and(require(
                    promised.is_none() && !joins,
                    "`promised` or `copy of`",
                ))
                .map_err(|it| site.unsupported(format!("{it}, {WHERE}")))?;
        }
    }
    let grants = |it: &Instruction| matches!(it, Instruction::Grant { .. }).into();
    match sites::repeated_in_a_step(program, grants) {
        Some(site) => Err(site.unsupported(format!("a step with two grants, {WHERE}"))),
        None => Ok(()),
    }
}

fn check_expr(expr: &Expr) -> Verdict {
    match expr {
        Expr::Value(Literal::Client(_)) => Err("a named client, or a loop over all clients"),
        Expr::AnyOf(Domain::Client, _) => Err("a choice among all clients"),
        Expr::Value(_)
        | Expr::Load(_)
        | Expr::Caller
        | Expr::MeClient
        | Expr::MeServer
        | Expr::Now
        | Expr::Not(_)
        | Expr::And(..)
        | Expr::Or(..)
        | Expr::Is(..)
        | Expr::Less(..)
        | Expr::Plus(..)
        | Expr::Minus(..)
        | Expr::Choose(..)
        | Expr::IsRunning(_)
        | Expr::LeftOf(_)
        | Expr::VersionOf(_)
        | Expr::SnapshotOf(_)
        | Expr::IsStopped(_)
        | Expr::IsUp(_)
        | Expr::LengthOf(_)
        | Expr::In(..)
        | Expr::First(..)
        | Expr::Pick(..)
        | Expr::AnyOf(..)
        | Expr::FreshId
        | Expr::Record(_) => Ok(()),
    }
}

/// The expressions with which a place indexes tables that have an entry per client.
pub(super) fn client_indexes(place: &Place) -> impl Iterator<Item = &Expr> {
    place.path.iter().filter_map(|step| match step {
        PathStep::Index(index, Domain::Client) => Some(index),
        _ => None,
    })
}

fn is_client_table(ty: &Type) -> bool {
    matches!(ty, Type::Table(Domain::Client, _))
}

fn check_place(program: &Program, site: &Site<'_>, place: &Place, access: Access) -> Verdict {
    let is_shared = |it: &Type| matches!(it, Type::Grant(lock) if program.sharing.is_shared(*lock));
    require(!contains(&place.ty, &is_shared), "a shared grant")?;
    check_type(&place.ty)?;
    require(
        !contains(&place.ty, &is_client_table),
        "a whole table of all clients",
    )?;
    let indexes = client_indexes(place).count();
    // A server's variable or a shared variable may have one client index. Any other variable must not have any.
    require(
        indexes <= usize::from(matches!(place.base, Base::Server(_) | Base::Shared(_))),
        "a table of pairs of clients, or a client's table of all clients",
    )?;
    require(
        indexes == 0 || !matches!(place.ty, Type::Grant(_)),
        "a lock per client",
    )?;
    require(
        access == Access::Read
            || site
                .bound_clients
                .iter()
                .all(|it| place.base != Base::Local(*it)),
        "an assignment to the client of `for any`",
    )
}

fn check_type(ty: &Type) -> Verdict {
    match ty {
        Type::Instant { past, ahead } => require(
            past <= ahead,
            "instants that are compared with other stored instants",
        ),
        Type::Set(member, _) if contains(member, &|it| matches!(it, Type::Client | Type::Id)) => {
            Err("a set of clients or ids")
        }
        Type::Table(Domain::Client, entry)
            if contains(entry, &|it| matches!(it, Type::Grant(_) | Type::Data(_))) =>
        {
            Err("a shared grant, or a lock or data per client")
        }
        Type::Queue(part, _) | Type::Set(part, _) | Type::Table(_, part) => check_type(part),
        Type::Record(fields) => fields.iter().try_for_each(|it| check_type(&it.1)),
        Type::YesNo
        | Type::Number { .. }
        | Type::Duration { .. }
        | Type::Choice { .. }
        | Type::Client
        | Type::Server(_)
        | Type::Id
        | Type::Counter(_)
        | Type::Timer(_)
        | Type::Grant(_)
        | Type::Data(_)
        | Type::Copy(_)
        | Type::Version(_) => Ok(()),
    }
}

/// Checks that the code does not depend on the number of clients. A loop over all clients is unrolled, so it could count the clients
/// without naming any of them.
fn check_same_code(program: &Program, other: &Program) -> Result<(), Unsupported> {
    const CONSTRUCT: &str = "code that depends on the number of clients";
    // The conditions of user properties are not reachable code, and may differ.
    let reachable = program.reachable_codes();
    let mut is_same = reachable == other.reachable_codes();
    for id in reachable.intersection(&other.reachable_codes()) {
        let [a, b] = [program, other].map(|it| &it.codes[*id]);
        // The targets of jumps differ too, but an error at a jump would point to the wrong line.
        let differs = |pc: &usize| {
            let line = &a.lines[*pc];
            a.spans.get(*pc) != b.spans.get(*pc)
                || line.targets().next().is_none() && Some(line) != b.lines.get(*pc)
        };
        if a.lines != b.lines
            && let Some(pc) = (0..a.lines.len()).find(differs)
        {
            return Err(Site::of_line(program, *id, pc).unsupported(CONSTRUCT));
        }
        is_same &= (&a.lines, &a.locals, &a.rests) == (&b.lines, &b.locals, &b.rests);
    }
    is_same &= program.services == other.services
        && program.kinds == other.kinds
        && program.locks == other.locks
        && program.data == other.data
        && program.network.delays == other.network.delays
        && program.adversary.losses == other.adversary.losses;
    require(is_same, CONSTRUCT).map_err(Unsupported::new)
}
