//! [`Timed`]: the compiled form of a *timed* program, which is a program with real durations instead of whole ticks.
//!
//! The *zone engine* searches such programs. It builds an automaton of their states, and keeps the possible values of the timers
//! separately, as ranges. When the automaton is large, the engine computes its edges with this compiled form.
//!
//! A *slot* is one integer of a state, and a *countdown* is anything in the model that measures time, such as a lease, a wait or
//! the delay of a message. A *site* says what a countdown belongs to. A *rule* is a `when` block that a server runs by itself. The
//! *monitors* are the code that checks the properties.
//!
//! Each countdown has a fixed slot, and holds the same values as in the interpreter: 0, the code of a duration that has
//! just started, or a reference to a timer. A command therefore reports which timers it starts, copies and stops by
//! writing these slots. The commands do not know the list of timers. After each command, the search rebuilds that list
//! and runs the monitors, with the code that the interpreter uses.

use std::sync::Arc;

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{Pc, Program, ThreadId, TiVec, Ticks};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::{
    Deadline, Site, after_empty_wait, has_wakeups, reply_only_wakes, waits_for_timer,
};

use crate::ir::{Procedure, Query, TimerKind};
use crate::layout::{Continuation, Layout, Storage, location_at, stage};
use crate::lower::lower_timed;
use crate::{Compiled, lockstep};

/// What each value of a slot in [`Timed::deadlines`] means. A thread or handler that is not ready has no deadline.
pub const DEADLINES: [Option<Deadline>; 4] = [
    None,
    Some(Deadline::Kept),
    Some(Deadline::Restarted),
    Some(Deadline::Immediate),
];

/// The commands of a timed program, and the slots through which they and the search communicate.
#[derive(Debug)]
pub struct Timed {
    /// The slots, the commands and the conditions that stop time. The initial state has yet to get its timers.
    pub rules: Compiled,
    /// While this holds, only the commands in [`Timed::due_rules`] can be enabled. Otherwise only the others can be.
    pub is_rule_due: Query,
    /// The positions of the commands that run a rule which is due.
    pub due_rules: Vec<usize>,
    /// Ends the timer whose countdown is in the slot [`Timed::expiring`].
    pub expiry: Procedure,
    /// A slot that is 0, except in the state to which `expiry` is applied.
    pub expiring: u16,
    /// One slot for each duration with which the program compares `left of`. The slot has one bit for each timer, which is set if the
    /// timer has more than that duration left.
    pub remainders: Vec<u16>,
    /// Delivers the replies whose arrival does not determine whether their call succeeds. `None` if the program has no such replies.
    pub early_replies: Option<Procedure>,
    /// The slots in which each command leaves one of [`DEADLINES`]. The search resets them to 0.
    pub deadlines: Vec<(Site, u16)>,
    /// The countdowns, in the order in which the interpreter visits them.
    pub countdowns: Vec<CountdownSlot>,
    /// The threads of all clients.
    pub threads: TiVec<ThreadId, Thread>,
    /// The entries of all links, in the order of their ids.
    pub messages: Vec<Message>,
}

/// Where a countdown is stored, and what it measures.
#[derive(Debug)]
pub struct CountdownSlot {
    /// The slot holds the countdown plus `base`.
    pub slot: u16,
    /// The countdown runs if the slot's value is greater than this.
    pub base: u16,
    /// A variable or lease is numbered by its slot, whereas the interpreter numbers it by its position in a state.
    pub site: Site,
    /// Whose clock drives it; `None` for true time.
    pub owner: Option<ClockOwner>,
    /// The shortest time that it can take, as an index into the program's durations. `None` if the countdown itself encodes that time.
    pub min: Option<Ticks>,
}

/// The slots and control locations of a thread.
#[derive(Debug)]
pub struct Thread {
    /// The slot with an index into [`Thread::places`].
    pub location: u16,
    /// The slot of the thread's wait or timeout.
    pub wait: Option<u16>,
    /// The thread's control locations. The last location stands for the stopped thread.
    pub places: Vec<Place>,
}

/// What the zone engine's reductions need to know about a control location, which is a line at which a thread can be suspended.
#[derive(Debug)]
pub struct Place {
    /// The instruction.
    pub pc: Pc,
    /// See [`has_wakeups`].
    pub has_wakeups: bool,
    /// See [`reply_only_wakes`].
    pub reply_only_wakes: bool,
    /// See [`waits_for_timer`].
    pub waits_for_timer: bool,
    /// The location at which the thread continues [after an empty wait](after_empty_wait).
    pub after_empty_wait: Option<u16>,
}

/// The space for one message on a link, which is the connection between a sender and a server.
#[derive(Debug)]
pub struct Message {
    /// The id by which events name it.
    pub id: ThreadId,
    /// The thread on whose behalf it is sent.
    pub sender: ThreadId,
    /// The slot of the countdown to its arrival.
    pub delay: u16,
    stage: u16,
}

impl Message {
    /// Whether the entry holds a reply that is on its way back to the caller.
    #[inline]
    pub fn is_reply(&self, slots: &[u16]) -> bool {
        let stage = slots[usize::from(self.stage)];
        stage == stage::NO_IN_FLIGHT || stage == stage::YES_IN_FLIGHT
    }
}

impl Timed {
    /// Whether the compiler supports all that a timed program uses. It does not support user properties, readings and
    /// offsets of clocks, gaps between pauses, and snapshots of tables or replicas.
    pub fn accepts(program: &Program) -> bool {
        let adversary = &program.adversary;
        program.stamps().is_some_and(|it| !it.reads_clock)
            && program.properties.selected.is_none()
            && adversary.clocks.all.iter().all(|it| it.ahead == [0])
            && adversary.pauses.iter().all(|it| it.gap == 0)
            && !program.has_ambiguous_snapshots()
    }

    /// Compiles the program of a product, which is the interpreter together with the monitors of the properties to check.
    ///
    /// # Errors
    /// If the compiler does not [accept](Timed::accepts) the program, or its state does not fit into a vector.
    pub fn new(product: &Product) -> Result<Timed, String> {
        let program: &Arc<Program> = &product.world.program;
        if !Timed::accepts(program) {
            return Err("only the interpreter supports this timed program".to_owned());
        }
        let monitors = product.monitors();
        fencepost_semantics::property::check_size(monitors)?;
        let layout = Layout::new(program, monitors, 0)?;
        let (system, parts) =
            lower_timed(program, &layout, monitors, product.asked, lockstep::whole())?;
        Ok(Timed {
            rules: Compiled::of(system),
            is_rule_due: parts.is_rule_due,
            due_rules: parts.due_rules,
            expiry: parts.expiry,
            expiring: parts.expiring,
            remainders: layout.remainders.clone(),
            early_replies: parts.early_replies,
            deadlines: parts.deadlines,
            countdowns: countdowns(program, &layout),
            threads: threads(program, &layout),
            messages: messages(program, &layout),
        })
    }
}

fn threads(program: &Program, layout: &Layout) -> TiVec<ThreadId, Thread> {
    let thread = |id: ThreadId| {
        let code = program.thread_code(id);
        let place = |pc: Pc, is_running: bool| {
            let line = code.lines.get(usize::from(pc));
            let next = after_empty_wait(program, program.threads[id].code, pc);
            Place {
                pc,
                has_wakeups: has_wakeups(program, id, line),
                reply_only_wakes: reply_only_wakes(program, line),
                waits_for_timer: line.is_some_and(waits_for_timer),
                after_empty_wait: next
                    .filter(|_| is_running)
                    .and_then(|it| location_at(code, it)),
            }
        };
        let running = code.rests.iter().map(|it| place(it.pc, true));
        Thread {
            location: layout.threads[id].location,
            wait: layout.threads[id].wait,
            places: running.chain([place(0, false)]).collect(),
        }
    };
    program.threads.keys().map(thread).collect()
}

fn messages(program: &Program, layout: &Layout) -> Vec<Message> {
    let messages = layout.messages.iter().map(|it| Message {
        id: it.id,
        sender: program.network.links[it.link].from.thread,
        delay: it.delay,
        stage: it.stage,
    });
    messages.collect()
}

/// Lists the countdowns of a layout in the order of the interpreter's `each_countdown`.
fn countdowns(program: &Program, layout: &Layout) -> Vec<CountdownSlot> {
    let mut list = Countdowns {
        program,
        layout,
        all: Vec::new(),
    };
    list.services();
    list.clients();
    list.threads();
    list.messages();
    for (target, pause) in &layout.pauses {
        list.deadline(pause.state, Site::Pause(*target), None);
    }
    if let Some(partition) = &layout.partition {
        list.deadline(partition.state, Site::Partition, None);
    }
    list.all
}

struct Countdowns<'a> {
    program: &'a Program,
    layout: &'a Layout,
    all: Vec<CountdownSlot>,
}

impl Countdowns<'_> {
    /// Adds a slot, if it exists and can count down.
    fn add(
        &mut self,
        slot: Option<u16>,
        site: Site,
        owner: Option<ClockOwner>,
        min: Option<Ticks>,
    ) {
        let declared = slot.and_then(|it| self.layout.timers.get(&it));
        self.all.extend(declared.map(|it| CountdownSlot {
            slot: it.timer.slot,
            base: it.timer.base,
            site,
            owner,
            min,
        }));
    }

    /// Adds a countdown that can end at any time up to its limit, so its shortest duration is 0.
    fn deadline(&mut self, slot: u16, site: Site, owner: Option<ClockOwner>) {
        self.add(Some(slot), site, owner, Some(0));
    }

    fn variables<'s>(
        &mut self,
        variables: impl IntoIterator<Item = &'s Storage>,
        owner: ClockOwner,
    ) {
        for variable in variables {
            for (slot, declared) in self.layout.timers.range(variable.slots()) {
                let site = match declared.kind {
                    TimerKind::Variable => Site::Variable(*slot),
                    TimerKind::Lease => Site::Lease(*slot),
                    _ => continue,
                };
                self.add(Some(*slot), site, Some(owner), None);
            }
        }
    }

    fn services(&mut self) {
        let layout = self.layout;
        for id in self.program.services.keys() {
            let shared = self.program.clock_of_shared(id);
            for (server, variables) in (0..).zip(&layout.servers[usize::from(id)]) {
                self.variables(variables, ClockOwner::Server(id, server));
            }
            self.variables(&layout.shared[usize::from(id)], shared);
            for rule in layout.actions.iter().filter(|it| it.instance.service == id) {
                let owner = if rule.instance.per_server {
                    ClockOwner::Server(id, rule.instance.server)
                } else {
                    shared
                };
                self.add(rule.deadline, Site::Action(id), Some(owner), Some(0));
            }
        }
    }

    fn clients(&mut self) {
        let layout = self.layout;
        for (node, variables) in (0..).zip(&layout.nodes) {
            self.variables(variables, ClockOwner::Node(node));
        }
        for (id, client) in self.program.clients.iter_enumerated() {
            let owner = ClockOwner::Node(client.node);
            self.variables(&layout.clients[id], owner);
            for mailbox in layout.mailboxes[usize::from(id)].iter().flatten() {
                self.variables(&mailbox.value, owner);
                self.deadline(mailbox.state, Site::Notification(id), None);
            }
        }
    }

    fn threads(&mut self) {
        for (id, thread) in self.layout.threads.iter_enumerated() {
            let owner = ClockOwner::Node(self.program.node_of(id));
            self.variables(thread.locals.iter().flatten(), owner);
            self.add(thread.wait, Site::Wait(id), Some(owner), None);
            for (pc, states) in &thread.calls {
                let line = &self.program.thread_code(id).lines[usize::from(*pc)];
                let service = line.request().expect("a thread waits at a call").service;
                for (server, state) in (0..).zip(states) {
                    let owner = ClockOwner::Server(service, server);
                    self.payload(state, owner, owner);
                    self.add(state.wait, Site::Operation(id, server), Some(owner), None);
                }
            }
        }
    }

    /// Adds the timers in an operation's locals, which run on the server's clock, and in its results, which run on the caller's clock.
    fn payload(&mut self, state: &Continuation, server: ClockOwner, caller: ClockOwner) {
        self.variables(&state.locals, server);
        self.variables(&state.results, caller);
    }

    fn messages(&mut self) {
        let network = &self.program.network;
        for message in &self.layout.messages {
            let link = &network.links[message.link];
            let (thread, server) = (
                link.from.thread,
                ClockOwner::Server(link.service, link.server),
            );
            for state in message.operations.values() {
                self.payload(
                    state,
                    server,
                    ClockOwner::Node(self.program.node_of(thread)),
                );
            }
            let least = network.delay(link.service).map(|it| it.least);
            self.add(Some(message.delay), Site::Message(thread), None, least);
            self.add(
                message.wait,
                Site::Operation(thread, link.server),
                Some(server),
                None,
            );
        }
    }
}
