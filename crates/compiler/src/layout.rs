//! Where everything stands: every variable, every place in code, and what monitors remember, as slots.

mod adversary;
mod clients;
mod letters;
mod names;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use fencepost_language::clocks::ClockOwner;
use fencepost_language::program::{
    Code, Domain, Instruction, Machine, PauseTarget, Pc, Program, ThreadId, Type, Variable,
};
use fencepost_semantics::next_state::{Owner, Slot, SlotType};

use super::bounds::{longest_grants, longest_wait};
use super::clocks::{ClockSlots, OnClock};
use super::parted::PartitionSlots;
use super::shape::{Room, Shapes, small};
use super::value::{Shape, Val};

pub(super) use letters::{
    AWAITED, COPY, LAST, LETTER_LOST, LETTER_NO, LETTER_NONE, LETTER_YES, NO_COMES, Stage,
    UNWANTED, YES_COMES,
};

/// A variable that stands in slots.
#[derive(Clone, Debug)]
pub(super) struct Var {
    pub(super) name: Arc<str>,
    /// Its first slot.
    pub(super) at: u16,
    pub(super) shape: Arc<Shape>,
    /// What its slots hold at the beginning.
    pub(super) initial: Vec<u16>,
}

impl Var {
    /// Its slots.
    pub(super) fn slots(&self) -> Range<u16> {
        self.at..self.at + self.shape.size()
    }
}

/// What a thread keeps between its steps.
#[derive(Clone, Debug)]
pub(super) struct ThreadSlots {
    /// At which of its rests it is; their number if it is stopped.
    pub(super) pc: u16,
    /// How many ticks it waits yet.
    pub(super) left: Option<u16>,
    /// Whether it has taken its step in this tick.
    pub(super) acted: u16,
    /// Its locals that live between steps.
    pub(super) locals: Vec<Option<Var>>,
    /// What its calls have at servers, by the line of the call.
    pub(super) calls: BTreeMap<Pc, Vec<CallSlots>>,
}

/// What a call that waits has at one server.
#[derive(Clone, Debug)]
pub(super) struct CallSlots {
    /// [`CALL_NONE`], [`CALL_NO`], [`CALL_SILENCE`], [`CALL_YES`], or from [`CALL_WAITS`] on at which of
    /// its rests the operation is.
    pub(super) state: u16,
    /// How many ticks the operation waits yet.
    pub(super) left: Option<u16>,
    /// The locals of the operation.
    pub(super) locals: Vec<Var>,
    /// The values of a positive answer.
    pub(super) answers: Vec<Var>,
}

/// Nothing was asked.
pub(super) const CALL_NONE: u16 = 0;
/// The answer was negative.
pub(super) const CALL_NO: u16 = 1;
/// There was none.
pub(super) const CALL_SILENCE: u16 = 2;
/// The answer was positive.
pub(super) const CALL_YES: u16 = 3;
/// The operation waits at its first rest.
pub(super) const CALL_WAITS: u16 = 4;

/// A message, or the room for one.
#[derive(Clone, Debug)]
pub(super) struct LetterSlots {
    /// Its number, as if it were a thread.
    pub(super) id: ThreadId,
    /// The position of its link.
    pub(super) link: usize,
    /// How far it is: [`LETTER_NONE`] and what follows; then for each operation that it is under way, and
    /// at which of its rests it waits.
    pub(super) stage: u16,
    /// For how many ticks more it travels.
    pub(super) left: u16,
    /// For how many ticks more the operation waits at its server.
    pub(super) waits: Option<u16>,
    /// [`UNWANTED`], [`AWAITED`], [`LAST`].
    pub(super) bond: u16,
    /// The place of a request among those of the same server to the same server, from 1, if they keep their order.
    pub(super) turn: Option<u16>,
    /// What it carries, for each operation of the service that its sender can ask for.
    pub(super) operations: Vec<Option<OperationSlots>>,
    /// All of these.
    pub(super) slots: Range<u16>,
}

/// What a message carries that asks for an operation.
#[derive(Clone, Debug)]
pub(super) struct OperationSlots {
    /// The stage in which it is under way; then come the rests of the operation.
    pub(super) asks: u16,
    /// How many rests the operation has.
    pub(super) rests: u16,
    /// The variables of the operation.
    pub(super) locals: Vec<Var>,
    /// The values of a positive answer.
    pub(super) answers: Vec<Var>,
}

/// What is under way from somebody to a server, and back.
#[derive(Clone, Debug)]
pub(super) struct LinkSlots {
    /// The positions of the links between the same two servers, this one too; none of a thread's.
    pub(super) beside: Vec<usize>,
    /// The positions of its letters, the oldest first.
    pub(super) letters: Range<usize>,
    /// Whether something has to arrive before anybody acts in this tick.
    pub(super) due: u16,
    /// Whether nothing ever has to.
    pub(super) endless: bool,
}

/// A client's mailbox for one notice.
#[derive(Clone, Debug)]
pub(super) struct NoticeSlots {
    /// 0: nothing; 1: there; from 2 on: under way, for at most so many ticks and 2.
    pub(super) state: u16,
    /// Its value.
    pub(super) value: Option<Var>,
    /// How late it can be at most.
    pub(super) within: u16,
}

/// What can be paused.
#[derive(Clone, Debug)]
pub(super) struct PauseSlots {
    pub(super) of: PauseTarget,
    /// 0: it runs; 1: paused without bound; from 2 on: for at most so many ticks and 1.
    pub(super) paused: u16,
    pub(super) most: u16,
    /// Its rules, by their positions.
    pub(super) rules: Vec<usize>,
}

/// What can crash or restart.
#[derive(Clone, Debug)]
pub(super) struct MachineSlots {
    pub(super) of: Machine,
    /// The rules by which it may restart at once, by their positions.
    pub(super) restarts: Vec<usize>,
    /// The rules by which it may go down.
    pub(super) crashes: Vec<usize>,
}

/// A slot that changes with time.
#[derive(Clone, Debug)]
pub(super) enum Timed {
    Timer(u16),
    Grant {
        to: u16,
        left: u16,
    },
    Instant(u16),
    /// An instant whose order among all others is kept.
    OrderedInstant(u16, super::value::Scalar),
}

impl NoticeSlots {
    pub(super) fn all(&self) -> impl Iterator<Item = u16> {
        std::iter::once(self.state).chain(self.value.iter().flat_map(Var::slots))
    }
}

/// A belief that ends with a timer.
#[derive(Clone, Debug)]
pub(super) struct Belief {
    pub(super) client: u8,
    pub(super) lock: u8,
    /// 0: it depends on none; otherwise on which of the timers.
    pub(super) slot: u16,
    /// The slots of the timers.
    pub(super) timers: Vec<u16>,
}

impl Belief {
    /// The slot of the timer on which it depends now.
    pub(super) fn timer(&self, state: &[u16]) -> Option<usize> {
        let number = usize::from(state[usize::from(self.slot)]).checked_sub(1)?;
        Some(usize::from(self.timers[number]))
    }
}

/// Everything that has a place.
#[derive(Clone, Debug, Default)]
pub(super) struct Layout {
    pub(super) slots: Vec<Slot>,
    pub(super) initial: Vec<u16>,
    /// The variables of each server of each service.
    pub(super) servers: Vec<Vec<Vec<Var>>>,
    /// The shared variables of each service.
    pub(super) shared: Vec<Vec<Var>>,
    pub(super) clients: Vec<Vec<Var>>,
    pub(super) nodes: Vec<Vec<Var>>,
    pub(super) threads: Vec<ThreadSlots>,
    /// What can be under way, link by link.
    pub(super) letters: Vec<LetterSlots>,
    pub(super) links: Vec<LinkSlots>,
    pub(super) pauses: Vec<PauseSlots>,
    pub(super) machines: Vec<MachineSlots>,
    /// Whether each machine is down, if it ever is. The servers of a service stand side by side.
    downs: BTreeMap<Machine, u16>,
    /// What is left of budgets: of pause rules, of loss rules, of the faults of each service.
    pub(super) pause_budgets: Vec<Option<u16>>,
    pub(super) loss_budgets: Vec<Option<u16>>,
    pub(super) crash_budgets: Vec<Option<u16>>,
    pub(super) fault_budgets: Vec<Vec<Option<u16>>>,
    /// Countdowns of acts that may be late, by service, act, server and what binders stand for.
    pub(super) countdowns: BTreeMap<(u8, u8, u8, Vec<u8>), u16>,
    pub(super) notices: Vec<Vec<Option<NoticeSlots>>>,
    pub(super) beliefs: Vec<Belief>,
    /// What variables hold that changes with time.
    pub(super) timed: Vec<Timed>,
    /// How the network has fallen apart, if it can.
    pub(super) partition: Option<PartitionSlots>,
    /// The clocks that can differ from true time.
    pub(super) clocks: Vec<ClockSlots>,
    /// 1 until it is settled what variables begin with and how clocks run.
    pub(super) not_begun: Option<u16>,
    /// What runs on them.
    pub(super) on_clocks: Vec<OnClock>,
    /// What is left of the budget of each rule about jumps.
    pub(super) jump_budgets: Vec<Option<u16>>,
    /// The kept snapshots and versions of each protected value.
    pub(super) copies: BTreeMap<u8, Vec<u16>>,
    /// The slots of each class of counters.
    pub(super) counters: BTreeMap<u8, Vec<u16>>,
    pub(super) monitors: Range<u16>,
    pub(super) violated: Option<u16>,
    pub(super) room: Room,
    pub(super) longest: Vec<u16>,
}

impl Layout {
    /// Lays a program out; `monitors` are the slots that monitors remember things in and what they hold
    /// at the beginning, `judged` how many properties a transition can violate.
    pub(super) fn new(
        program: &Program,
        monitors: &[Slot],
        memory: &[u16],
        judged: usize,
    ) -> Result<Layout, String> {
        let longest = longest_grants(program)?;
        let room = Room {
            ranks: vec![1; program.classes.len()],
            ids: 1,
            pools: pools(program),
        };
        // Bounds of ranks follow from how many slots there are, which does not depend on the bounds.
        let first = lay(program, &room, &longest, monitors, memory, judged)?;
        let room = count_room(program, &first.slots);
        let mut layout = lay(program, &room, &longest, monitors, memory, judged)?;
        layout.room = room;
        layout.longest = longest;
        Ok(layout)
    }

    /// The slot that says whether this is down; none if it never is.
    pub(super) fn down(&self, machine: Machine) -> Option<u16> {
        self.downs.get(&machine).copied()
    }

    /// How types become shapes here.
    pub(super) fn shapes<'a>(&'a self, program: &'a Program) -> Shapes<'a> {
        Shapes {
            program,
            room: &self.room,
            longest: &self.longest,
        }
    }

    /// What is paused when this thread cannot act: its node, itself.
    pub(super) fn pauses_of(&self, program: &Program, thread: u8) -> Vec<u16> {
        let node = program.node_of(thread);
        self.pauses
            .iter()
            .filter(|pause| {
                pause.of == PauseTarget::Node(node) || pause.of == PauseTarget::Thread(thread)
            })
            .map(|pause| pause.paused)
            .collect()
    }
}

fn pools(program: &Program) -> u16 {
    let clients = u16::try_from(program.clients.len()).unwrap_or(u16::MAX);
    clients + u16::from(program.services_make_ids())
}

fn count_room(program: &Program, slots: &[Slot]) -> Room {
    let mut room = Room {
        ranks: vec![0; program.classes.len()],
        ids: 0,
        pools: pools(program),
    };
    for slot in slots {
        match slot.meaning {
            SlotType::Rank(class, _) | SlotType::WeakRank(class, _) => {
                if let Some(count) = room.ranks.get_mut(usize::from(class)) {
                    *count += 1;
                }
            }
            SlotType::Id(_) | SlotType::WeakId(_) => room.ids += 1,
            SlotType::Plain | SlotType::Client(_) | SlotType::Server(..) | SlotType::Clients => {}
        }
    }
    room
}

/// Who has a slot, gathered on the way to it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Belongs {
    server: Option<(u8, u8)>,
    client: Option<u8>,
    other: Option<u8>,
    /// Too much to be said.
    many: bool,
}

impl Belongs {
    fn server(service: u8, server: u8) -> Belongs {
        Belongs {
            server: Some((service, server)),
            ..Belongs::default()
        }
    }

    fn client(client: u8) -> Belongs {
        Belongs {
            client: Some(client),
            ..Belongs::default()
        }
    }

    fn at(mut self, domain: &Domain, index: u8) -> Belongs {
        match domain {
            Domain::Client if self.client.is_none() => self.client = Some(index),
            Domain::Client if self.other.is_none() => self.other = Some(index),
            Domain::Server(service) if self.server.is_none() => {
                self.server = Some((*service, index));
            }
            Domain::Client | Domain::Server(_) => self.many = true,
            Domain::Number(..) | Domain::Choice(_) | Domain::YesNo => {}
        }
        self
    }

    fn owner(self) -> Owner {
        match (self.server, self.client, self.other) {
            _ if self.many => Owner::World,
            (None, None, _) => Owner::World,
            (Some((service, server)), None, _) => Owner::Server(service, server),
            (None, Some(client), None) => Owner::Client(client),
            (None, Some(client), Some(other)) => Owner::Clients(client, other),
            (Some((service, server)), Some(client), None) => {
                Owner::ServerOfClient(service, server, client)
            }
            (Some(_), Some(_), Some(_)) => Owner::World,
        }
    }
}

/// A program while it is laid out.
pub(super) struct Lay<'a> {
    pub(super) program: &'a Program,
    shapes: Shapes<'a>,
    pub(super) layout: Layout,
    /// The clock on which it runs what is laid out, if that can differ from true time.
    pub(super) on: Option<u8>,
}

fn lay(
    program: &Program,
    room: &Room,
    longest: &[u16],
    monitors: &[Slot],
    memory: &[u16],
    judged: usize,
) -> Result<Layout, String> {
    let mut lay = Lay {
        program,
        shapes: Shapes {
            program,
            room,
            longest,
        },
        layout: Layout::default(),
        on: None,
    };
    lay.services()?;
    lay.clients()?;
    lay.letters()?;
    lay.pauses();
    lay.machines();
    lay.partition();
    lay.budgets();
    lay.countdowns();
    lay.beginning();
    lay.clocks();
    lay.monitors(monitors, memory, judged);
    Ok(lay.layout)
}

impl Lay<'_> {
    pub(super) fn slot(
        &mut self,
        name: String,
        most: u16,
        belongs: Belongs,
        meaning: SlotType,
        initial: u16,
    ) -> u16 {
        let at = u16::try_from(self.layout.slots.len()).unwrap_or(u16::MAX);
        self.layout.slots.push(Slot {
            name,
            most,
            owner: belongs.owner(),
            meaning,
        });
        self.layout.initial.push(initial);
        at
    }

    fn variable(
        &mut self,
        name: &str,
        variable: &Variable,
        belongs: Belongs,
        local: bool,
    ) -> Result<Var, String> {
        let value = self
            .shapes
            .constant(&variable.initial, Some(&variable.ty))?;
        self.place(name, &variable.ty, &value, belongs, local)
    }

    fn place(
        &mut self,
        name: &str,
        ty: &Type,
        value: &Val,
        belongs: Belongs,
        local: bool,
    ) -> Result<Var, String> {
        let shape = self.shapes.of(ty, local);
        let mut initial = vec![0; shape.size().into()];
        shape
            .encode(value, &mut initial)
            .map_err(|wrong| format!("`{name}` at the beginning {wrong}"))?;
        let at = u16::try_from(self.layout.slots.len()).unwrap_or(u16::MAX);
        self.name_slots(name, ty, &shape, belongs);
        let before = usize::from(at);
        self.layout.initial[before..before + initial.len()].copy_from_slice(&initial);
        Ok(Var {
            name: name.into(),
            at,
            shape: Arc::new(shape),
            initial,
        })
    }

    fn services(&mut self) -> Result<(), String> {
        for (number, service) in (0u8..).zip(&self.program.services) {
            let mut shared = Vec::new();
            self.runs_on(self.program.clock_of_shared(number));
            for variable in &service.shared {
                let name = format!("{}.{}", service.name, variable.name);
                shared.push(self.variable(&name, variable, Belongs::default(), false)?);
            }
            self.layout.shared.push(shared);
            let mut columns = Vec::new();
            for server in 0..service.servers {
                self.runs_on(ClockOwner::Server(number, server));
                let mut column = Vec::new();
                for variable in &service.state {
                    let name = server_name(&service.name, service.servers, server, &variable.name);
                    let belongs = Belongs::server(number, server);
                    column.push(self.variable(&name, variable, belongs, false)?);
                }
                columns.push(column);
            }
            self.layout.servers.push(columns);
        }
        Ok(())
    }

    /// To whom a clock belongs.
    pub(super) fn belongs_to_clock(&self, of: ClockOwner) -> Belongs {
        match of {
            ClockOwner::Server(service, server) => Belongs::server(service, server),
            ClockOwner::Shared(_) => Belongs::default(),
            ClockOwner::Node(node) => self.belongs_to_node(node),
        }
    }

    /// How long it can take at most what takes so many ticks: longer if clocks are set back.
    pub(super) fn longest(&self, ticks: u16) -> u16 {
        ticks.saturating_add(self.program.adversary.clocks.set_back())
    }

    fn countdowns(&mut self) {
        for (service_number, service) in (0u8..).zip(&self.program.services) {
            for (act_number, act) in (0u8..).zip(&service.acts) {
                if act.within == 0 {
                    continue;
                }
                let servers = if act.of_each_server {
                    service.servers
                } else {
                    1
                };
                for server in 0..servers {
                    self.runs_on(match act.of_each_server {
                        true => ClockOwner::Server(service_number, server),
                        false => self.program.clock_of_shared(service_number),
                    });
                    for bound in bindings(&self.shapes, &act.binders) {
                        let mut belongs = match act.of_each_server {
                            true => Belongs::server(service_number, server),
                            false => Belongs::default(),
                        };
                        let mut name = format!("{}: {}", service.name, act.name);
                        for (domain, at) in act.binders.iter().zip(&bound) {
                            belongs = belongs.at(domain, *at);
                            name = format!("{name} [{}]", self.member_name(domain, *at));
                        }
                        let most = self.longest(act.within) + 1;
                        let slot = self.slot(name, most, belongs, SlotType::Plain, 0);
                        self.runs(slot, 1, None);
                        let key = (service_number, act_number, server, bound);
                        self.layout.countdowns.insert(key, slot);
                    }
                }
            }
        }
    }

    fn monitors(&mut self, slots: &[Slot], memory: &[u16], judged: usize) {
        let begin = u16::try_from(self.layout.slots.len()).unwrap_or(u16::MAX);
        self.layout
            .slots
            .extend(slots.iter().cloned().map(|mut slot| {
                if let SlotType::Rank(class, moved) | SlotType::WeakRank(class, moved) =
                    slot.meaning
                {
                    let ranks = self
                        .shapes
                        .room
                        .ranks
                        .get(usize::from(class))
                        .copied()
                        .unwrap_or(0);
                    slot.most = slot.most.min(moved + ranks - 1);
                }
                slot
            }));
        self.layout.initial.extend(memory);
        let end = u16::try_from(self.layout.slots.len()).unwrap_or(u16::MAX);
        self.layout.monitors = begin..end;
        if judged > 0 {
            let most = u16::try_from((1u32 << judged.min(16)) - 1).unwrap_or(u16::MAX);
            let slot = self.slot(
                "violated".into(),
                most,
                Belongs::default(),
                SlotType::Plain,
                0,
            );
            self.layout.violated = Some(slot);
        }
    }
}

/// All that binders can stand for, the last changing first.
pub(super) fn bindings(shapes: &Shapes<'_>, binders: &[Domain]) -> Vec<Vec<u8>> {
    let mut all = vec![Vec::new()];
    for domain in binders {
        let mut longer = Vec::new();
        for bound in &all {
            for at in 0..shapes.size(domain) {
                let mut bound: Vec<u8> = bound.clone();
                bound.push(u8::try_from(at).unwrap_or(u8::MAX));
                longer.push(bound);
            }
        }
        all = longer;
    }
    all
}

/// The rest at which a thread begins.
pub(super) fn first_rest(code: &Code) -> Result<u16, String> {
    let mut pc = 0u16;
    for _ in 0..=code.lines.len() {
        match code.lines.get(usize::from(pc)) {
            Some(Instruction::Jump(to)) => pc = *to,
            _ => break,
        }
    }
    rest_at(code, pc).ok_or_else(|| format!("`{}` does not rest where it begins", code.name))
}

/// Which rest a line is.
pub(super) fn rest_at(code: &Code, pc: Pc) -> Option<u16> {
    let at = code.rests.iter().position(|rest| rest.pc == pc)?;
    u16::try_from(at).ok()
}

/// The codes that a client executes, and for which thread, if it is a thread's.
pub(super) fn codes_of_client(program: &Program, client: u8) -> Vec<(u16, Option<u8>)> {
    let known = &program.clients[usize::from(client)];
    let others = program.kinds[usize::from(known.kind)].other_codes();
    let threads = known.threads.clone();
    threads
        .map(|thread| (program.threads[usize::from(thread)].code, Some(thread)))
        .chain(others.map(|code| (code, None)))
        .collect()
}

/// The same type, which can be absent.
pub(super) fn optional(ty: &Type) -> Type {
    match ty {
        Type::Number { low, high, .. } => Type::Number {
            low: *low,
            high: *high,
            optional: true,
        },
        Type::Choice { words, .. } => Type::Choice {
            words: words.clone(),
            optional: true,
        },
        other => other.clone(),
    }
}

/// What stands in slots that hold nothing.
pub(super) fn empty(shape: &Shape) -> Val {
    match shape {
        Shape::Scalar(scalar) if scalar.none => Val::None,
        Shape::Scalar(scalar) => Val::Int(scalar.low),
        Shape::Nothing | Shape::Grant { .. } | Shape::Record { none: true, .. } => Val::None,
        Shape::Clients(_) | Shape::Queue(..) | Shape::Set(..) => Val::Many(Vec::new()),
        Shape::Record { fields, .. } => Val::Many(fields.iter().map(empty).collect()),
        Shape::Table(count, element) => Val::Many(vec![empty(element); (*count).into()]),
    }
}

/// What people call something at a server.
pub(super) fn server_name(service: &str, servers: u8, server: u8, what: &str) -> String {
    match servers {
        1 => format!("{service}.{what}"),
        _ => format!("{service}[{}].{what}", server + 1),
    }
}

/// The number of a member of a domain as a value, from its position.
pub(super) fn member(domain: &Domain, at: u8) -> Val {
    Val::Int(super::shape::lowest(domain) + small(at.into()))
}
