//! Guards, execution and deadlines of internal server actions (`when`) and declared faults.
//!
//! An *internal action* is code that a server runs without a request, and a *declared fault* is a `fault` block of the model. The
//! *guard* is the condition that enables either. Their *binders* are parameters, such as a client. An *instance* is an action or
//! fault together with its server and a value for each binder.

use fencepost_language::program::{CodeId, Domain, Expr, Machine};

use super::Observation;
use super::eval::members;
use super::instance::{Instance, actions};
use super::run::{Executor, Fallible, Frame, Run};
use super::state::Value;

impl Run<'_> {
    fn frame(&self, instance: &Instance, code: CodeId, binders: &[Domain]) -> Frame {
        let code_ = &self.program().codes[code];
        let mut locals = super::state::initials(self.program(), &code_.locals);
        for ((local, binder), position) in locals.iter_mut().zip(binders).zip(&instance.bound) {
            let of = members(self.program(), binder);
            *local = of
                .get(usize::from(*position))
                .cloned()
                .unwrap_or(Value::None);
        }
        let (service, server) = (instance.service, instance.server);
        Frame {
            code,
            locals,
            executor: Executor::Server {
                service,
                server,
                thread: None,
            },
        }
    }

    /// Whether the instance's server is up. For an instance of the whole service, whether any of its servers is up.
    fn is_up(&self, instance: &Instance, of_each_server: bool) -> bool {
        let is_up = |server| self.state.is_up(Machine::Server(instance.service, server));
        let servers = self.program().services[instance.service].servers;
        if of_each_server {
            is_up(instance.server)
        } else {
            (0..servers).any(is_up)
        }
    }

    /// Whether an internal action is enabled.
    pub(super) fn is_action_enabled(&mut self, instance: &Instance) -> Fallible<bool> {
        let service = &self.program().services[instance.service];
        let act = &service.acts[usize::from(instance.number)];
        if !self.is_up(instance, act.of_each_server) {
            return Ok(false);
        }
        let mut frame = self.frame(instance, act.code, &act.binders);
        self.is_true(&mut frame, &act.condition)
    }

    /// Whether a declared fault is enabled.
    pub(super) fn can_fault(&mut self, instance: &Instance) -> Fallible<bool> {
        let service = &self.program().services[instance.service];
        let fault = &service.faults[usize::from(instance.number)];
        if !self.is_up(instance, fault.of_each_server) {
            return Ok(false);
        }
        let mut frame = self.frame(instance, fault.code, &fault.binders);
        let condition: Option<&Expr> = fault.condition.as_ref();
        condition.map_or(Ok(true), |condition| self.is_true(&mut frame, condition))
    }

    pub(super) fn run_internal_action(&mut self, instance: &Instance) -> Fallible<()> {
        let service = &self.program().services[instance.service];
        let act = &service.acts[usize::from(instance.number)];
        if self.program().timing.is_some()
            && let Some(at) =
                actions(self.program(), instance.service).position(|it| it == *instance)
        {
            // An action that stays enabled gets a new deadline.
            self.state.services[instance.service].countdowns[at] = None;
        }
        self.emit(Observation::Acted {
            service: instance.service,
            server: instance.server,
            act: instance.number,
        });
        let mut frame = self.frame(instance, act.code, &act.binders);
        self.scratch.at = Some((act.code, 0));
        self.check_guard(&mut frame, &act.condition)?;
        self.run_server_code(&mut frame, None, 0, false).map(|_| ())
    }

    pub(super) fn fault(&mut self, instance: &Instance) -> Fallible<()> {
        let service = &self.program().services[instance.service];
        let fault = &service.faults[usize::from(instance.number)];
        let state = &mut self.state.services[instance.service];
        let left = &mut state.faults_left[usize::from(instance.number)];
        *left = left.map(|left| left - 1);
        self.output.faults += 1;
        self.emit(Observation::Faulted {
            service: instance.service,
            server: instance.server,
            fault: instance.number,
        });
        let mut frame = self.frame(instance, fault.code, &fault.binders);
        if let Some(guard) = &fault.condition {
            self.scratch.at = Some((fault.code, 0));
            self.check_guard(&mut frame, guard)?;
        }
        self.run_server_code(&mut frame, None, 0, false).map(|_| ())
    }

    /// Starts the deadline of each newly enabled action, and clears the deadlines of disabled actions.
    pub(super) fn count_down(&mut self) -> Fallible<()> {
        for service in self.program().services.keys() {
            if self.program().services[service]
                .acts
                .iter()
                .all(|it| it.within == 0)
            {
                continue;
            }
            for (at, instance) in actions(self.program(), service).enumerate() {
                let it = &self.program().services[service].acts[usize::from(instance.number)];
                if it.within == 0 {
                    continue;
                }
                let last_line = self.scratch.at.replace((it.code, 0));
                let is_true = self.is_action_enabled(&instance)?;
                self.scratch.at = last_line;
                let countdown = &mut self.state.services[service].countdowns[at];
                *countdown = match (is_true, *countdown) {
                    (false, _) => None,
                    (true, None) => Some(it.within),
                    (true, running) => running,
                };
            }
        }
        Ok(())
    }
}
