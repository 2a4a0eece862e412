//! What a pause stops: a node, a client or a thread.
//!
//! A *pause* stops code while time goes on, as a long garbage collection does. Its *target* is what it stops. A *node* is a machine on
//! which clients run. A *handler* is client code that runs when a notification arrives. A pause *rule* allows pauses of some targets,
//! and its *gap* is the time after a pause in which the same threads are not paused again.

use crate::program::timing::Nanos;
use crate::program::{ClientId, Machine, PauseTarget, Program, ThreadId};

/// Whether a client is paused: as a whole, with its node, or in all of its threads.
pub fn is_client_paused(
    program: &Program,
    client: ClientId,
    is_paused: impl Fn(PauseTarget) -> bool,
) -> bool {
    let mut threads = program.clients[client].threads.clone();
    program.pauses_of_client(client).into_iter().any(&is_paused)
        || !threads.is_empty() && threads.all(|it| is_paused(PauseTarget::Thread(it)))
}

impl Program {
    /// The target that pauses one whole client and no other client. That is the client's node if the client is alone there, and
    /// otherwise the client itself.
    #[must_use]
    pub fn client_pause(&self, client: ClientId) -> PauseTarget {
        let node = self.clients[client].node;
        match self.inhabitants(node).count() {
            1 => PauseTarget::Node(node),
            _ => PauseTarget::Client(client),
        }
    }

    /// The targets that stop a client's handlers and all its threads.
    #[must_use]
    pub fn pauses_of_client(&self, client: ClientId) -> [PauseTarget; 2] {
        let node = self.clients[client].node;
        [PauseTarget::Node(node), PauseTarget::Client(client)]
    }

    /// The targets that stop a thread.
    #[must_use]
    #[inline]
    pub fn pauses_of_thread(&self, thread: ThreadId) -> [PauseTarget; 3] {
        let [node, client] = self.pauses_of_client(self.threads[thread].client);
        [node, client, PauseTarget::Thread(thread)]
    }

    /// The targets whose events are listed with a client, in order. A node is listed with its first client.
    #[inline]
    pub fn pause_targets(&self, client: ClientId) -> impl Iterator<Item = PauseTarget> + use<> {
        let declared = &self.clients[client];
        let is_first = self.inhabitants(declared.node).next() == Some(client);
        let whole = self.pauses_of_client(client).into_iter();
        whole
            .skip(usize::from(!is_first))
            .chain(declared.threads.clone().map(PauseTarget::Thread))
    }

    /// The threads that a pause stops.
    pub fn threads_paused_by(&self, target: PauseTarget) -> impl Iterator<Item = ThreadId> + '_ {
        let threads = self.threads.keys();
        threads.filter(move |it| self.pauses_of_thread(*it).contains(&target))
    }

    /// The clients whose handlers a pause stops.
    pub fn clients_paused_by(&self, target: PauseTarget) -> impl Iterator<Item = ClientId> + '_ {
        let clients = self.clients.keys();
        clients.filter(move |it| self.pauses_of_client(*it).contains(&target))
    }

    /// Whether a rule allows a pause of one of these targets.
    #[must_use]
    pub fn allows_pause(&self, targets: &[PauseTarget]) -> bool {
        let mut rules = self.adversary.pauses.iter();
        rules.any(|rule| rule.count != Some(0) && rule.of.iter().any(|it| targets.contains(it)))
    }

    /// The time after a pause of this target in which its threads are not paused again. Returns `None` if the rule has no gap, or if
    /// the program does not have real durations.
    #[must_use]
    pub fn pause_gap(&self, target: PauseTarget) -> Option<Nanos> {
        self.timing.as_ref()?;
        let mut rules = self.adversary.pauses.iter();
        let gap = rules.find(|rule| rule.of.contains(&target))?.gap;
        (gap > 0).then_some(gap)
    }

    /// Whether two pauses stop the same thread.
    #[must_use]
    pub fn pauses_overlap(&self, one: PauseTarget, other: PauseTarget) -> bool {
        let mut threads = self.threads_paused_by(one);
        threads.any(|it| self.pauses_of_thread(it).contains(&other))
    }

    /// A pause rule with a gap that can stop a thread which another rule can stop too.
    pub(crate) fn ambiguous_pause_gap(&self) -> Option<usize> {
        let rules = &self.adversary.pauses;
        let overlap = |one: usize, other: usize| {
            let mut targets = rules[one].of.iter();
            targets.any(|a| rules[other].of.iter().any(|b| self.pauses_overlap(*a, *b)))
        };
        (0..rules.len()).find(|at| {
            rules[*at].gap > 0 && (0..rules.len()).any(|it| it != *at && overlap(*at, it))
        })
    }

    /// The node on which a pause happens.
    #[must_use]
    pub fn node_of_pause(&self, target: PauseTarget) -> u8 {
        match target {
            PauseTarget::Node(node) => node,
            PauseTarget::Client(client) => self.clients[client].node,
            PauseTarget::Thread(thread) => self.node_of(thread),
        }
    }

    /// A target's display name.
    #[must_use]
    pub fn pause_name(&self, target: PauseTarget) -> String {
        match target {
            PauseTarget::Node(node) => self.machine_name(Machine::Node(node)),
            PauseTarget::Client(client) => self.clients[client].name.clone(),
            PauseTarget::Thread(thread) => self.thread_name(thread),
        }
    }
}
