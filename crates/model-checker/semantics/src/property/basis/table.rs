//! Allocates the slots that track the versions of one protected value and its replicas, for `lost-update` and `stale-read`.
//!
//! A *protected value* is data whose reads and writes the properties follow, and a *slot* is one number in the checker's memory.
//! The *basis* of a thread or request is the version that it computes from, as in a read-modify-write. The *ancestors* of a version
//! are the versions from which it was computed.
//!
//! A *row* describes a version of the value: the basis of a thread or request, or what a server stores. It says which
//! of the versions that a write can still replace are among its ancestors. These versions are the current version of each
//! replica, and the writes of requests in progress, each of which has a *column*. `rows.rs` updates the rows.
//!
//! - A *snapshot* is a copy of the value in a variable. A *blind* write is not computed from any version.
//! - `serve` hands a value out, as a cache does to its user.
//! - An *instant* call goes to a service without a `delay`, and is executed without messages in flight.
//! - A *handler* is client code that runs when a notification arrives. It runs under the id of its client's first thread.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::analysis::repeated_writes::continued_writes;
use fencepost_language::program::{
    Basis, ClientId, DataId, Instruction, Link, Program, ServiceId, Snapshot, ThreadId,
};

use crate::property::layout::{SlotIndex, message_name, message_owner};
use crate::property::{CheckSet, Property, Uses};
use crate::slots::Owner;

/// A value of [`Row::current`]: the version is the replica's current version, or descends from it. The value 0 means that the row has
/// the initial version, which includes the replica's current version only if the replica has not been written.
pub(super) const INCLUDES: u16 = 1;
/// A value of [`Row::current`]: the version neither is the replica's current version nor descends from it.
pub(super) const LACKS: u16 = 2;

/// A value of [`Row::access`]: the request has written the value without reading it first. At 0 the request has neither read nor
/// written it.
pub(super) const WROTE: u16 = 1;
/// A value of [`Row::access`]: the request has read the value, and may have written it afterwards.
pub(super) const READ: u16 = 2;

/// One slot of a row, or `None` if the slot is not needed. A missing slot always reads as 0.
pub(super) type Cell = Option<SlotIndex>;

/// Allocates a slot, given its name, largest value and owner.
pub type Allocate<'a> = dyn FnMut(String, u16, Owner) -> SlotIndex + 'a;

#[derive(Clone, Debug, Default)]
pub(super) struct Row {
    /// For each replica, whether this version is the replica's current version or descends from it.
    pub(super) current: Vec<Cell>,
    /// For each column, whether the thread has issued that write since its last read. In the row of one of several replicas, the cell
    /// instead says whether that write is the replica's current version.
    pub(super) issued: Vec<Cell>,
    /// For each column, whether that write is an ancestor. A write can be an ancestor before it is applied only if there are several
    /// replicas.
    pub(super) inherited: Vec<Cell>,
    /// For each [`Reader`], whether this version was up to date before a write in its current request.
    pub(super) recent: Vec<Cell>,
    /// What a request has done with the value.
    pub(super) access: Cell,
}

impl Row {
    /// The cells that describe a version, whoever has it.
    pub(super) fn ancestry(&self) -> impl Iterator<Item = Cell> {
        self.current
            .iter()
            .chain(&self.inherited)
            .chain(&self.recent)
            .copied()
    }

    pub(super) fn cells(&self) -> impl Iterator<Item = Cell> {
        let own = self.issued.iter().copied().chain([self.access]);
        self.ancestry().chain(own)
    }
}

/// An index into [`Table::rows`].
pub(super) type RowId = usize;

/// The row without slots.
const UNTRACKED: RowId = 0;

/// A message, or the call that a thread is making. A call on the instant network is executed from here.
#[derive(Clone, Debug, Default)]
pub(super) struct Request {
    pub(super) row: RowId,
    pub(super) column: Option<usize>,
    /// What each of several replicas answers to an instant call.
    pub(super) answers: Vec<RowId>,
}

/// A [continued](super::continued) write: one write from a snapshot that a thread brings to the replicas in several equal calls.
#[derive(Clone, Debug)]
pub(super) struct Continued {
    /// The calls that can be continued, as `Signal::Issues` numbers them.
    pub(super) numbers: BTreeSet<u16>,
    /// The number of the thread's latest write if it is among `numbers`, and otherwise 0.
    pub(super) number: Cell,
    pub(super) first: Request,
}

/// A thread or a message. A message has only a request.
#[derive(Clone, Debug, Default)]
pub(super) struct Party {
    pub(super) basis: RowId,
    pub(super) request: Request,
    /// The newest of the answers that a thread is taking. It is empty between steps.
    pub(super) newest: RowId,
    pub(super) node: Option<u8>,
    /// Whether a thread can use the basis that it starts with.
    pub(super) inherits: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Table {
    pub(super) replicas: Vec<DataId>,
    pub(super) service: ServiceId,
    pub(super) rows: Vec<Row>,
    /// The rows that last beyond a step.
    pub(super) lasting: Vec<RowId>,
    /// What each replica stores. It includes its own current version, which needs no slot.
    pub(super) stored: Vec<RowId>,
    /// Whether each replica has been written. Not tracked if the initial version is never a basis.
    pub(super) written: Vec<Cell>,
    /// The state of each thread and message, indexed by its id.
    pub(super) parties: Vec<Party>,
    /// The thread that each party is, or that has sent it.
    pub(super) senders: Vec<ThreadId>,
    pub(super) continued: BTreeMap<ThreadId, Continued>,
    pub(super) readers: Vec<Reader>,
    /// Where the first thread of a client is kept while a handler runs under its id.
    pub(super) suspended: BTreeMap<ClientId, (ThreadId, Party)>,
    /// The operations that can access the value or return a snapshot of it, and whether they can write it.
    pub(super) operations: BTreeMap<(ServiceId, u8), bool>,
    /// The latest write to one of several replicas whose call has had enough answers.
    pub(super) acknowledged: Option<Request>,
    /// The operations whose writes are not all blind.
    pub(super) computing: BTreeSet<(ServiceId, u8)>,
    /// Whether any write or `serve` uses the basis of its thread.
    pub(super) uses_bases: bool,
    /// See [`Program::has_blocking_write`].
    pub(super) can_block: bool,
    /// A temporary, which is 0 between steps.
    pub(super) flag: Cell,
}

/// How some code uses a value.
#[derive(Default)]
struct Usage {
    writes: bool,
    writes_from_basis: bool,
    writes_from_snapshot: bool,
    serves_basis: bool,
}

impl Usage {
    fn of<'a>(
        uses: &Uses<'_>,
        lines: impl Iterator<Item = &'a Instruction>,
        data: DataId,
    ) -> Usage {
        let mut usage = Usage::default();
        for line in lines {
            match line {
                Instruction::Write(place, basis) if uses.data_of(place).contains(&data) => {
                    usage.writes = true;
                    usage.writes_from_basis |= *basis == Basis::LastRead;
                    usage.writes_from_snapshot |= matches!(basis, Basis::Copy(_));
                }
                Instruction::Serve(Snapshot::LastRead(it)) => usage.serves_basis |= *it == data,
                _ => {}
            }
        }
        usage
    }
}

struct Builder<'a, 'b> {
    table: Table,
    allocate: &'a mut Allocate<'b>,
    value: &'a str,
    /// The client and the name of each column. The column of the acknowledged write has no client.
    columns: Vec<(Option<ClientId>, String)>,
}

impl Builder<'_, '_> {
    /// Adds a row. `client` is `None` for a row that belongs to no client, such as what a replica stores. `access` says whether the
    /// row needs the cell that records a request's read or write.
    fn row(&mut self, name: &str, owner: Owner, client: Option<ClientId>, access: bool) -> RowId {
        let (value, replicas) = (self.value, self.table.replicas.len());
        // A replica's own row needs no cell for that replica. These rows are added in order, so `own` is the replica's index.
        let own = client.is_none().then_some(self.table.stored.len());
        let mut cell = |exists: bool, what: String, max| {
            exists.then(|| (self.allocate)(format!("{name} of {value}{what}"), max, owner))
        };
        let current = (0..replicas).map(|at| match replicas {
            1 => cell(own.is_none(), String::new(), LACKS),
            _ => cell(own != Some(at), format!(" against replica {at}"), LACKS),
        });
        let mut row = Row {
            current: current.collect(),
            access: cell(access, ": access".to_owned(), READ),
            ..Row::default()
        };
        for (of, write) in &self.columns {
            let exists = client.map_or(replicas > 1, |it| of.is_none_or(|of| of == it));
            let issued = cell(exists, format!(": issued {write}"), 1);
            row.issued.push(issued);
            let inherited = cell(replicas > 1, format!(": includes {write}"), 1);
            row.inherited.push(inherited);
        }
        for reader in &self.table.readers {
            // With one replica, whatever another client has written is up to date when it is read.
            let exists = replicas > 1 || client == Some(reader.client);
            row.recent
                .push(cell(exists, format!(": recent for {}", reader.name), 1));
        }
        self.table.rows.push(row);
        self.table.lasting.push(self.table.rows.len() - 1);
        self.table.rows.len() - 1
    }

    fn request(&mut self, name: &str, owner: Owner, client: ClientId) -> Request {
        Request {
            row: self.row(&format!("{name}: basis"), owner, Some(client), true),
            column: self.columns.iter().position(|it| it.1 == name),
            answers: Vec::new(),
        }
    }

    fn add_continued(&mut self, program: &Program, thread: ThreadId) {
        let numbers = continued_writes(program, thread, self.table.replicas[0]);
        let Some(&highest) = numbers.last() else {
            return;
        };
        let (name, client) = (continued_name(program, thread), program.client_of(thread));
        let owner = Owner::Client(client);
        let write = Continued {
            numbers,
            number: Some((self.allocate)(
                format!("{name} of {}: number", self.value),
                highest,
                owner,
            )),
            first: self.request(&name, owner, client),
        };
        self.table.continued.insert(thread, write);
    }

    fn thread(&mut self, name: &str, client: ClientId) -> Party {
        let owner = Owner::Client(client);
        let mut request = self.request(&call_name(name), owner, client);
        if self.table.replicas.len() > 1 {
            request.answers = (0..self.table.replicas.len())
                .map(|at| self.row(&format!("{name}: answer {at}"), owner, Some(client), true))
                .collect();
        }
        Party {
            basis: self.row(&format!("{name}: basis"), owner, Some(client), false),
            request,
            ..Party::default()
        }
    }
}

fn continued_name(program: &Program, thread: ThreadId) -> String {
    format!("continued write by {}", program.thread_name(thread))
}

fn call_name(thread: &str) -> String {
    format!("call by {thread}")
}

impl Table {
    /// The table for a value's first replica; `None` if the asked properties need none.
    pub(super) fn new(
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
        data: DataId,
        allocate: &mut Allocate<'_>,
    ) -> Option<Table> {
        let replicas = program.replicas(data);
        let is_replicated = replicas.len() > 1;
        let checks_writes = asked.contains(Property::LostUpdate);
        let checks_serves = asked.contains(Property::StaleRead);
        let needs_rows = |it: &Usage| {
            checks_writes && it.writes_from_basis
                || checks_serves && it.serves_basis
                || (checks_writes || checks_serves) && is_replicated && it.writes
        };
        let clients: BTreeSet<ClientId> = program
            .clients
            .keys()
            .filter(|it| needs_rows(&Usage::of(uses, uses.lines_for(*it), data)))
            .into_set();
        let usage = Usage::of(uses, uses.lines(), data);
        let takes_snapshots = checks_writes && usage.writes_from_snapshot;
        if replicas[0] != data || clients.is_empty() && !takes_snapshots {
            return None;
        }

        let field = &program.data[data];
        let needs_initial = is_replicated || takes_snapshots || program.uses_initial_basis(data);
        let readers = if checks_serves {
            Reader::all(program, &replicas, allocate)
        } else {
            Vec::new()
        };
        let mut flag = |exists: bool, name| exists.then(|| allocate(name, 1, Owner::World));
        let written = (0..replicas.len())
            .map(|at| flag(needs_initial, format!("{} ({at}) is written", field.name)));
        let computes =
            |&(service, operation): &(ServiceId, u8)| program.computes_write(service, operation);
        let table = Table {
            written: written.collect(),
            flag: flag(
                is_replicated || takes_snapshots,
                format!("{}: temporary", field.name),
            ),
            operations: program.operations_with(data),
            service: field.service,
            acknowledged: None,
            computing: program
                .operations_with(data)
                .into_keys()
                .filter(computes)
                .into_set(),
            uses_bases: usage.writes_from_basis || usage.serves_basis,
            can_block: program.has_blocking_write(data),
            replicas,
            rows: vec![Row::default()],
            lasting: Vec::new(),
            stored: Vec::new(),
            parties: vec![Party::default(); program.threads_and_messages()],
            senders: ThreadId(0)
                .onwards()
                .take(program.threads_and_messages())
                .map(|it| program.sender(it))
                .collect(),
            continued: BTreeMap::new(),
            readers,
            suspended: BTreeMap::new(),
        };
        let mut builder = Builder {
            table,
            allocate,
            value: &field.name,
            columns: Vec::new(),
        };
        let acknowledges = checks_writes && is_replicated && !builder.table.computing.is_empty();
        builder.add_rows(program, uses, &clients, acknowledges);
        Some(builder.table)
    }
}

impl Builder<'_, '_> {
    /// Adds the columns, and then the rows of the replicas and of these clients. `acknowledges` says whether the latest acknowledged
    /// write is tracked too.
    fn add_rows(
        &mut self,
        program: &Program,
        uses: &Uses<'_>,
        clients: &BTreeSet<ClientId>,
        acknowledges: bool,
    ) {
        let (replicas, operations) = (self.table.replicas.clone(), self.table.operations.clone());
        // In `calls` and `carries`, `writes` asks only for writes of the value. Otherwise reads count too.
        let calls = |thread, writes: bool| {
            program.lines_of(thread).any(|line| {
                matches!(line, Instruction::Call(call) | Instruction::Send(call)
                    if operations.get(&(call.service, call.operation)).is_some_and(|it| *it || !writes))
            })
        };
        let carries = |link: &Link, writes| {
            calls(link.from.thread, writes)
                && replicas.iter().any(|it| uses.can_touch(link, *it, writes))
        };
        let links = |client| {
            let links = program.network.links.iter();
            links.filter(move |it| program.client_of(it.from.thread) == client)
        };
        let known = |client: ClientId| &program.clients[client];
        let suspended_name = |client| {
            let mut handlers = program.kinds[usize::from(known(client).kind)].other_codes();
            let name = format!("{} while suspended", known(client).name);
            handlers.next().map(|_| name)
        };

        for &client in clients {
            let threads = known(client).threads.clone();
            let suspended = suspended_name(client).filter(|_| calls(threads.start, true));
            let threads = threads.filter(|it| calls(*it, true));
            let continued = threads
                .clone()
                .filter(|it| !continued_writes(program, *it, replicas[0]).is_empty())
                .map(|it| continued_name(program, it));
            let names = threads.map(|it| program.thread_name(it)).chain(suspended);
            let messages = links(client)
                .filter(|it| carries(it, true))
                .flat_map(|link| link.messages().map(|it| message_name(program, link, it)));
            let names = names
                .map(|it| call_name(&it))
                .chain(messages)
                .chain(continued);
            self.columns.extend(names.map(|it| (Some(client), it)));
        }
        self.columns
            .extend(acknowledges.then(|| (None, "the acknowledged write".to_owned())));
        self.table.rows[UNTRACKED] = Row {
            current: vec![None; replicas.len()],
            issued: vec![None; self.columns.len()],
            inherited: vec![None; self.columns.len()],
            recent: vec![None; self.table.readers.len()],
            access: None,
        };
        for at in 0..replicas.len() {
            let row = self.row(&format!("replica {at}"), Owner::World, None, false);
            self.table.stored.push(row);
        }
        if acknowledges {
            let row = self.row("acknowledged write", Owner::World, None, true);
            self.table.lasting.pop();
            // No write replaces it, so only its columns matter.
            self.table.rows[row].current.fill(None);
            self.table.rows[row].recent.fill(None);
            self.table.acknowledged = Some(Request {
                row,
                column: Some(self.columns.len() - 1),
                answers: Vec::new(),
            });
        }
        for &client in clients {
            let name = format!("{}: newest answer", known(client).name);
            let newest = self.row(&name, Owner::Client(client), Some(client), true);
            self.table.lasting.pop();
            for thread in known(client).threads.clone() {
                self.add_continued(program, thread);
                let code = program.thread_code(thread);
                let start = code.rests.iter().find(|it| it.pc == code.rests_first());
                self.table.parties[usize::from(thread)] = Party {
                    newest,
                    node: Some(known(client).node),
                    inherits: start.is_none_or(|it| !it.forget.reads.contains(&replicas[0])),
                    ..self.thread(&program.thread_name(thread), client)
                };
            }
            if let Some(name) = suspended_name(client) {
                let suspended = (known(client).threads.start, self.thread(&name, client));
                self.table.suspended.insert(client, suspended);
            }
            for link in links(client).filter(|it| carries(it, false)) {
                for message in link.messages() {
                    let name = message_name(program, link, message);
                    self.table.parties[usize::from(message)].request =
                        self.request(&name, message_owner(program, link), client);
                }
            }
        }
    }
}

/// A thread that serves the value. Each row has a [flag](Row::recent) for it.
#[derive(Clone, Debug)]
pub(super) struct Reader {
    pub(super) thread: ThreadId,
    pub(super) client: ClientId,
    pub(super) name: String,
    /// For each of several replicas, whether a replaced snapshot of it is taken to lag.
    pub(super) lagged: Vec<Cell>,
    /// For each of several replicas, whether it has answered the thread since its last write. Without the slot, the
    /// thread can get snapshots in other ways too.
    pub(super) answered: Vec<Cell>,
}

impl Reader {
    /// The readers of a value.
    fn all(program: &Program, replicas: &[DataId], allocate: &mut Allocate<'_>) -> Vec<Reader> {
        let is_replicated = replicas.len() > 1;
        let serves_basis = Instruction::Serve(Snapshot::LastRead(replicas[0]));
        let threads = program.threads.keys().filter(|thread| {
            if is_replicated {
                program.annotations.requests.mark(*thread).is_some()
                    && program.has_ambiguous_snapshots()
            } else {
                program.thread_code(*thread).lines.contains(&serves_basis)
            }
        });
        let value = &program.data[replicas[0]].name;
        Vec::from_iter(threads.map(|thread| {
            let (client, name) = (program.client_of(thread), program.thread_name(thread));
            let mut flags = |exists: bool, what: &str| {
                Vec::from_iter((0..replicas.len()).map(|at| {
                    let name = format!("{name}: replica {at} of {value} {what}");
                    (is_replicated && exists).then(|| allocate(name, 1, Owner::Client(client)))
                }))
            };
            Reader {
                lagged: flags(true, "lagged"),
                answered: flags(program.snapshots_come_from_own_calls(), "answered"),
                thread,
                client,
                name,
            }
        }))
    }
}
