//! Where the fields of interchangeable clients and servers lie in a packed state.
//!
//! Symmetry reduction renames (*permutes*) identical clients and servers, so it must move their data within a state. A *field* is the
//! place of one variable (a *slot*) in the packed state. A *class* is a set of interchangeable clients. Think of the state as a table
//! with a *row* for each client and a *column* for each server.
//!
//! The fields of one [`Owner`] form a *cell*. The cells that a permutation can exchange form an *orbit*. They are cut into
//! corresponding [`Span`]s, so that adjacent fields are moved, hashed and compared as one value. A *salt* is a constant that is mixed
//! into such a hash.

use std::collections::BTreeMap;
use std::hash::BuildHasher;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{ClientId, ServiceId};
use fencepost_semantics::next_state::{NextState, Owner, SlotType};
use foldhash::fast::FixedState;

use crate::parallel::pack::{Field, Packing};

/// Adjacent fields in one word, or some of them.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub(super) word: usize,
    pub(super) shift: u32,
    /// The span's bits, shifted so that they start at bit 0.
    mask: u64,
}

impl Span {
    #[inline]
    pub(super) fn in_word(self, word: u64) -> u64 {
        word >> self.shift & self.mask
    }

    pub(super) fn width(self) -> u32 {
        self.mask.bit_width()
    }
}

impl From<Field> for Span {
    fn from(field: Field) -> Span {
        Span {
            word: field.word.into(),
            shift: field.shift.into(),
            mask: field.mask() >> field.shift,
        }
    }
}

/// The fields of a cell that refer to no client or symmetric server.
#[derive(Debug)]
pub(super) struct Cell {
    pub(super) owner: Owner,
    /// Equal for cells that a permutation can exchange.
    pub(super) salt: u64,
    pub(super) spans: Vec<Span>,
}

/// A field whose value a permutation renames.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reference {
    pub(super) field: Field,
    /// The constant that is added to the number of the client, server or id when it is stored.
    pub(super) offset: u16,
    /// Equal for fields that a permutation can exchange.
    pub(super) salt: u64,
}

/// The servers of a symmetric service.
#[derive(Debug, Default)]
pub(super) struct Service {
    /// The numbers of the servers.
    pub(super) servers: Vec<usize>,
    /// The spans of each server.
    pub(super) columns: Vec<Vec<Span>>,
    pub(super) references: Vec<Reference>,
}

#[derive(Debug, Default)]
pub(super) struct Layout {
    /// Classes of interchangeable clients.
    pub(super) classes: Vec<Vec<usize>>,
    /// The cells that belong to a client or to a pair of them.
    pub(super) cells: Vec<Cell>,
    /// The spans of each client, including its entries at servers.
    pub(super) rows: Vec<Vec<Span>>,
    /// The spans of each pair of clients.
    pub(super) pairs: Vec<Vec<Vec<Span>>>,
    pub(super) services: Vec<Service>,
    /// The fields whose value is a client.
    pub(super) clients_in: Vec<Reference>,
    /// The fields whose value is an id. An id encodes the client that created it.
    pub(super) ids_in: Vec<Reference>,
    /// The fields whose value is a set of clients.
    pub(super) sets_in: Vec<Reference>,
    /// Fields that are kept sorted.
    pub(super) lists: Vec<Vec<Field>>,
}

impl Layout {
    /// Computes the layout, or returns `None` if interchangeable owners have fields of different widths.
    pub(super) fn new(
        system: &dyn NextState,
        packing: &Packing,
        classes: &[Vec<ClientId>],
        services: &[ServiceId],
    ) -> Option<Layout> {
        let slots = system.slots();
        // For each orbit, its owners, and for each owner, its slots.
        let mut orbits: BTreeMap<_, BTreeMap<Owner, Vec<u16>>> = BTreeMap::new();
        for (number, slot) in (0..).zip(slots) {
            let cells = orbits.entry(orbit(slot.owner, classes, services));
            let cell = cells.or_default().entry(slot.owner).or_default();
            cell.push(number);
        }
        let mut layout = Layout {
            classes: classes
                .iter()
                .map(|class| class.iter().copied().map(usize::from).collect())
                .collect(),
            services: services.iter().map(|_| Service::default()).collect(),
            lists: packing.lists(|_| true),
            ..Layout::default()
        };
        for client in classes.iter().flatten() {
            get_or_extend(&mut layout.rows, usize::from(*client));
        }
        let service_at = |service| services.iter().position(|it| *it == service);
        // A plain slot has a value that no permutation renames.
        let is_plain = |slot: u16| match slots[usize::from(slot)].meaning {
            SlotType::Plain | SlotType::Rank(..) | SlotType::WeakRank(..) => true,
            SlotType::Server(service, _) => service_at(ServiceId(service)).is_none(),
            SlotType::Client(_) | SlotType::Clients | SlotType::Id(_) | SlotType::WeakId(_) => {
                false
            }
        };
        let mut all = BTreeMap::new();
        for (orbit, cells) in &orbits {
            let members: Vec<&[u16]> = cells.values().map(Vec::as_slice).collect();
            let salt = FixedState::with_seed(0).hash_one(orbit);
            for ((owner, cell), spans) in cells.iter().zip(spans(packing, &members)?) {
                let plain = packing.mask(cell.iter().filter(|slot| is_plain(**slot)));
                let plain = Cell {
                    owner: *owner,
                    salt,
                    spans: restricted(&spans, &plain),
                };
                all.insert(*owner, (plain, spans));
                for (index, slot) in cell.iter().enumerate() {
                    // Sorting can exchange the members of a list, so all of them get the salt of the first member.
                    let list = system.lists().iter().find(|list| list.contains(slot));
                    let index = index.saturating_sub(list.map_or(0, |it| (slot - it.start).into()));
                    let salt = FixedState::with_seed(0).hash_one((orbit, index));
                    if let Some(field) = packing.field(*slot) {
                        let meaning = slots[usize::from(*slot)].meaning;
                        layout.add_reference(field, meaning, salt, service_at);
                    }
                }
            }
        }
        for (cell, spans) in all.into_values() {
            layout.add_cell(cell, &spans, service_at);
        }
        for service in &mut layout.services {
            service.servers = (0..service.columns.len()).collect();
        }
        Some(layout)
    }

    /// Cells must be added in the order of their owners, so that rows and columns correspond.
    fn add_cell(
        &mut self,
        cell: Cell,
        spans: &[Span],
        service_at: impl Fn(ServiceId) -> Option<usize>,
    ) {
        if let Owner::Server(service, server) | Owner::ServerOfClient(service, server, _) =
            cell.owner
            && let Some(at) = service_at(service)
        {
            get_or_extend(&mut self.services[at].columns, server.into()).extend(spans);
        }
        match cell.owner {
            Owner::Client(client) | Owner::ServerOfClient(_, _, client) => {
                get_or_extend(&mut self.rows, client.into()).extend(spans);
            }
            Owner::Clients(one, other) => {
                get_or_extend(&mut self.rows, one.max(other).into());
                let row = get_or_extend(&mut self.pairs, one.into());
                get_or_extend(row, other.into()).extend(spans);
            }
            Owner::World | Owner::Server(..) => return,
        }
        self.cells.push(cell);
    }

    fn add_reference(
        &mut self,
        field: Field,
        meaning: SlotType,
        salt: u64,
        service_at: impl Fn(ServiceId) -> Option<usize>,
    ) {
        let (list, offset) = match meaning {
            SlotType::Client(offset) => (&mut self.clients_in, offset),
            SlotType::Clients => (&mut self.sets_in, 0),
            SlotType::Id(offset) | SlotType::WeakId(offset) => (&mut self.ids_in, offset),
            SlotType::Server(service, offset) => match service_at(ServiceId(service)) {
                Some(at) => (&mut self.services[at].references, offset),
                None => return,
            },
            SlotType::Plain | SlotType::Rank(..) | SlotType::WeakRank(..) => return,
        };
        list.push(Reference {
            field,
            offset,
            salt,
        });
    }
}

/// A key that is equal for the owners that a permutation can exchange. It is the owner with each client and server replaced by the
/// first of its class. The flag distinguishes the pair of a client with itself from a pair of two clients of one class.
fn orbit(owner: Owner, classes: &[Vec<ClientId>], services: &[ServiceId]) -> (Owner, bool) {
    let first = |client: ClientId| {
        let class = classes.iter().find(|class| class.contains(&client));
        class.map_or(client, |class| class[0])
    };
    let server = |service, server| {
        if services.contains(&service) {
            0
        } else {
            server
        }
    };
    match owner {
        Owner::World => (owner, false),
        Owner::Server(service, it) => (Owner::Server(service, server(service, it)), false),
        Owner::Client(client) => (Owner::Client(first(client)), false),
        Owner::ServerOfClient(service, it, client) => (
            Owner::ServerOfClient(service, server(service, it), first(client)),
            false,
        ),
        Owner::Clients(one, other) => (Owner::Clients(first(one), first(other)), one == other),
    }
}

/// Cuts the cells of an orbit into spans. Two fields share a span if they are adjacent in every cell.
fn spans(packing: &Packing, cells: &[&[u16]]) -> Option<Vec<Vec<Span>>> {
    let widths = |cell: &[u16]| -> Vec<_> {
        let fields = cell.iter().map(|slot| packing.field(*slot));
        fields.map(|field| field.map(|it| it.bits)).collect()
    };
    if cells.iter().any(|cell| widths(cell) != widths(cells[0])) {
        return None;
    }
    // The field at one position of every cell, unless one of these slots is not stored.
    let across = |index: usize| -> Option<Vec<Field>> {
        let slots = cells.iter().map(|cell| cell[index]);
        slots.map(|slot| packing.field(slot)).collect()
    };
    let mut fields: Vec<_> = (0..cells[0].len()).filter_map(across).collect();
    fields.order_by(|across| (across[0].word, across[0].shift));
    let mut spans: Vec<Vec<Span>> = vec![Vec::new(); cells.len()];
    for across in fields {
        let is_adjacent = spans.iter().zip(&across).all(|(spans, field)| {
            spans.last().is_some_and(|last| {
                let end = last.shift + last.mask.count_ones();
                (last.word, end) == (field.word.into(), field.shift.into())
            })
        });
        for (spans, field) in spans.iter_mut().zip(across) {
            let mut span = spans.pop_if(|_| is_adjacent).unwrap_or(field.into());
            span.mask |= field.mask() >> span.shift;
            spans.push(span);
        }
    }
    Some(spans)
}

/// The parts of spans that lie in a mask of the state.
fn restricted(spans: &[Span], mask: &[u64]) -> Vec<Span> {
    let parts = spans.iter().map(|span| Span {
        mask: span.in_word(mask[span.word]),
        ..*span
    });
    parts.filter(|part| part.mask != 0).collect()
}

fn get_or_extend<T: Default>(list: &mut Vec<T>, at: usize) -> &mut T {
    if list.len() <= at {
        list.resize_with(at + 1, T::default);
    }
    &mut list[at]
}
