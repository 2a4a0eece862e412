//! Enumerates the instances of a service's internal actions and declared faults.
//!
//! An *internal action* is something that a service does without being called. It is either a `when` rule, which must run by its
//! deadline, or an `action`, which is optional. A *declared fault* is a fault that the model file defines. Both can have
//! *binders*, which are parameters that range over a finite *domain*, such as the clients. An *instance* is an action or fault
//! together with one server and one value for each binder.

use fencepost_language::program::{Domain, Program, ServerId, ServiceId};
use smallvec::SmallVec;

/// The nondeterministic choices of one event, as indices in order of occurrence.
pub type Choices = SmallVec<u8, 4>;

/// An internal action or fault with its server and binder values.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Instance {
    /// The service that declares the action or fault.
    pub service: ServiceId,
    /// The server, or 0 if the action or fault concerns the whole service.
    pub server: ServerId,
    /// The index of the action or fault in its service.
    pub number: u8,
    /// The value of each binder, as an index into its domain.
    pub bound: Choices,
}

impl Instance {
    #[inline]
    pub(super) fn new(service: ServiceId, server: ServerId, number: u8, bound: Choices) -> Self {
        Instance {
            service,
            server,
            number,
            bound,
        }
    }

    /// Whether this instance of an internal action is an `action`, and not a rule.
    pub(super) fn is_optional(&self, program: &Program) -> bool {
        let service = &program.services[self.service];
        service.acts[usize::from(self.number)].is_optional
    }
}

/// The number of deadlines that the state stores for a service, which is one for each instance of an internal action.
pub(super) fn countdowns(program: &Program, service: ServiceId) -> usize {
    actions(program, service).count()
}

/// All instances of the service's internal actions.
pub(super) fn actions(
    program: &Program,
    service: ServiceId,
) -> impl Iterator<Item = Instance> + '_ {
    let it = &program.services[service];
    (0..).zip(&it.acts).flat_map(move |(number, act)| {
        let servers = if act.of_each_server { it.servers } else { 1 };
        instances(program, service, number, servers, &act.binders)
    })
}

/// All instances of the service's declared faults.
pub(super) fn faults(program: &Program, service: ServiceId) -> impl Iterator<Item = Instance> + '_ {
    let it = &program.services[service];
    (0..).zip(&it.faults).flat_map(move |(number, fault)| {
        let servers = if fault.of_each_server { it.servers } else { 1 };
        instances(program, service, number, servers, &fault.binders)
    })
}

/// All instances of one action or fault, by server and then by the values of the binders.
fn instances<'a>(
    program: &'a Program,
    service: ServiceId,
    number: u8,
    servers: u8,
    binders: &'a [Domain],
) -> impl Iterator<Item = Instance> + 'a {
    let is_empty = binders.iter().any(|it| it.size(program) == 0);
    let first = (!is_empty).then(|| std::iter::repeat_n(0, binders.len()).collect());
    // Count through the combinations like the digits of a number, so that the last binder changes fastest.
    let next = move |bound: &Choices| {
        let has_more = |at: &usize| usize::from(bound[*at]) + 1 < binders[*at].size(program);
        let at = (0..bound.len()).rfind(has_more)?;
        let mut next = bound.clone();
        next[at] += 1;
        next[at + 1..].fill(0);
        Some(next)
    };
    (0..servers).flat_map(move |server| {
        std::iter::successors(first.clone(), next)
            .map(move |bound| Instance::new(service, server, number, bound))
    })
}
