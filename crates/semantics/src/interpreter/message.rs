//! In-flight messages of services with a `delay`.
//!
//! A call sends one request per target server. The operation executes on delivery and may block;
//! then the reply travels back. The caller resumes when enough replies have arrived or it times
//! out. A request stays in flight after its caller has stopped waiting.
//!
//! Observations identify a message as a pseudo-thread of its client (see
//! [`fencepost_language::network`]). Each link keeps its messages in sending order, without gaps.

use fencepost_language::program::{
    Call, Instruction, Link, LossKind, Machine, Program, ReplyMode, Sender, ServerId, ThreadId,
    Ticks,
};

use super::Observation;
use super::operation::Outcome;
use super::run::{Done, Frame, ModelError, Run, Who};
use super::state::{BlockedOperation, DeliveryStage, Message, Reply, State, Value};

impl DeliveryStage {
    /// The payload.
    pub(super) fn held(&self) -> Option<&Vec<Value>> {
        match self {
            DeliveryStage::Asks { locals, .. }
            | DeliveryStage::Works(BlockedOperation { locals, .. }) => Some(locals),
            DeliveryStage::Answers { values, .. } | DeliveryStage::Answered(values) => {
                values.as_ref()
            }
            DeliveryStage::Lost => None,
        }
    }

    pub(super) fn held_mut(&mut self) -> Option<&mut Vec<Value>> {
        match self {
            DeliveryStage::Asks { locals, .. }
            | DeliveryStage::Works(BlockedOperation { locals, .. }) => Some(locals),
            DeliveryStage::Answers { values, .. } | DeliveryStage::Answered(values) => {
                values.as_mut()
            }
            DeliveryStage::Lost => None,
        }
    }

    /// Counts down the delay, in true time.
    pub(super) fn tick(&mut self) {
        if let DeliveryStage::Asks { left, .. } | DeliveryStage::Answers { left, .. } = self {
            *left = left.saturating_sub(1);
        }
    }
}

impl Message {
    /// The maximum remaining delay, if the message is in flight.
    fn travels(&self) -> Option<Ticks> {
        match self.way {
            DeliveryStage::Asks { left, .. } | DeliveryStage::Answers { left, .. } => Some(left),
            DeliveryStage::Works(_) | DeliveryStage::Answered(_) | DeliveryStage::Lost => None,
        }
    }

    pub(super) fn asks(&self) -> bool {
        matches!(self.way, DeliveryStage::Asks { .. })
    }

    /// Whether the caller still waits for the reply.
    fn is_open(&self) -> bool {
        self.is_awaited && !matches!(self.way, DeliveryStage::Answered(_))
    }
}

impl State {
    /// The messages of a call whose replies the thread awaits.
    fn awaited<'a>(
        &'a self,
        program: &'a Program,
        thread: ThreadId,
        call: &'a Call,
    ) -> impl Iterator<Item = &'a Message> {
        let links = program.network.links.iter().zip(&self.letters);
        let own = links.filter(move |(link, _)| is_of(link, thread, call));
        own.flat_map(|(_, letters)| letters)
            .filter(|letter| letter.is_awaited)
    }

    pub(super) fn is_under_way(&self, program: &Program, thread: ThreadId, call: &Call) -> bool {
        self.awaited(program, thread, call).next().is_some()
    }

    /// Whether the quorum is reached or unreachable. `Count` and `Each` wait for all replies.
    pub(super) fn has_heard(&self, program: &Program, thread: ThreadId, call: &Call) -> bool {
        let awaited = || self.awaited(program, thread, call);
        let positive =
            awaited().filter(|letter| matches!(letter.way, DeliveryStage::Answered(Some(_))));
        let (positive, open) = (
            positive.count(),
            awaited().filter(|letter| letter.is_open()).count(),
        );
        let enough = usize::from(call.enough);
        match call.answer {
            ReplyMode::Count | ReplyMode::Each => open == 0,
            _ => positive >= enough || positive + open < enough,
        }
    }

    /// Whether a thread is at a call that has enough positive replies.
    pub fn has_positive_answer(&self, program: &Program, thread: ThreadId) -> bool {
        let state = &self.threads[usize::from(thread)];
        let Some(Instruction::Call(call)) =
            program.thread_code(thread).lines.get(usize::from(state.pc))
        else {
            return false;
        };
        let replies = state
            .call
            .iter()
            .flat_map(|it| &it.replies)
            .filter(|(_, reply)| matches!(reply, Reply::Yes(_)));
        let letters = self
            .awaited(program, thread, call)
            .filter(|it| matches!(it.way, DeliveryStage::Answered(Some(_))));
        replies.count() + letters.count() >= usize::from(call.enough)
    }

    /// Whether a delivery must precede all steps of this tick.
    pub(super) fn has_to_arrive(&self, program: &Program) -> bool {
        let mut links = program.network.links.iter().zip(&self.letters);
        links.any(|(link, letters)| {
            let delay = program.network.delay(link.service);
            let is_due = |left: Ticks| delay.is_some_and(|delay| delay.is_due(left));
            letters
                .iter()
                .any(|letter| letter.travels().is_some_and(is_due))
        })
    }

    /// `Some(is_urgent)` if a message can advance now.
    pub(super) fn can_deliver(&self, program: &Program, letter: ThreadId) -> Option<bool> {
        let at = program.network.link_of(letter)?;
        let link = &program.network.links[at];
        let number = usize::from(letter - link.first);
        let it = self.letters[at].get(number)?;
        if let DeliveryStage::Works(pending) = &it.way {
            return self.can_go_on(
                program,
                link.service,
                it.operation,
                link.server,
                letter,
                pending,
            );
        }
        let (left, delay) = (it.travels()?, program.network.delay(link.service)?);
        let may = self.nobody_has_acted() && delay.may_arrive(left);
        let is_next = !it.asks()
            || delay.reorders
            || match link.from.server {
                Some(_) => it.turn <= 1,
                None => is_next(&self.letters[at], number),
            };
        (may && is_next).then_some(delay.is_due(left))
    }
}

fn is_of(link: &Link, thread: ThreadId, call: &Call) -> bool {
    (link.from, link.service) == (Sender::of(thread), call.service)
}

/// Whether a request is first in its connection's FIFO order. Duplicates are unordered.
fn is_next(letters: &[Message], number: usize) -> bool {
    let earlier = letters[..number].iter().rev();
    let mut same = earlier
        .filter(|letter| !letter.is_copy)
        .take_while(|letter| !letter.is_last);
    letters[number].is_copy || !same.any(Message::asks)
}

impl Run<'_> {
    /// Whether the called service has a `delay`.
    pub(super) fn is_far(&self, call: &Call) -> bool {
        self.program().network.delay(call.service).is_some()
    }

    /// Executes a client's `send`.
    pub(super) fn send_from(
        &mut self,
        thread: ThreadId,
        call: &Call,
        args: &[Value],
        servers: &[ServerId],
    ) -> Done<()> {
        if self.is_far(call) {
            return self.post(Who::Thread(thread), call, args, servers, false);
        }
        let code = self.program().threads[usize::from(thread)].code;
        self.at_servers((Who::Thread(thread), code), call, args, servers, true)
            .map(|_| ())
    }

    pub(super) fn post(
        &mut self,
        who: Who,
        call: &Call,
        args: &[Value],
        servers: &[ServerId],
        is_awaited: bool,
    ) -> Done<()> {
        let program = self.program();
        let (Some(delay), Some(thread)) = (
            program.network.delay(call.service),
            super::update::thread_of(who),
        ) else {
            return Ok(());
        };
        let from = Sender {
            thread: program.sender(thread),
            server: who.server(),
        };
        for server in servers {
            let Some(at) = program.network.link(from, call.service, *server) else {
                return Err(self.error("a message on a link that has no room"));
            };
            let link = program.network.links[at];
            self.check_room(at)?;
            let number = self.state.letters[at].len();
            let locals = self.carried(call, args)?;
            let turn = self.state.next_turn(program, link);
            self.state.letters[at].push(Message {
                operation: call.operation,
                is_awaited,
                is_last: false,
                is_copy: false,
                turn,
                way: DeliveryStage::Asks {
                    left: delay.most,
                    locals,
                },
            });
            self.see(Observation::Sent {
                letter: link.first + u8::try_from(number).unwrap_or(0),
                thread,
                service: call.service,
                operation: call.operation,
                server: *server,
                args: args.iter().map(Value::shown).collect(),
                awaited: is_awaited,
            });
        }
        Ok(())
    }

    /// Checks a link's capacity. Exceeding an explicit `under-way` bound is a cutoff; exceeding the
    /// computed one is an error.
    pub(super) fn check_room(&mut self, at: usize) -> Done<()> {
        let program = self.program();
        let (link, number) = (program.network.links[at], self.state.letters[at].len());
        if number < usize::from(link.room) {
            return Ok(());
        }
        let delay = program.network.delay(link.service);
        if delay.is_some_and(|delay| delay.under_way.is_some()) {
            self.cut(super::cutoff::Cutoff::InFlightBound);
            return Ok(());
        }
        let from = program.sender_name(link.from);
        let to = &program.services[usize::from(link.service)].name;
        let are = if number == 1 {
            "message is"
        } else {
            "messages are"
        };
        let error = self.error(format!(
            "more than {number} {are} under way from {from} to a server of `{to}`, which is the most"
        ));
        let way_out = "leave out executions that need more: `under-way = 12` beside its `delay`";
        Err(ModelError {
            way_out: Some(way_out),
            ..error
        })
    }

    /// The initial locals of an operation, arguments included.
    fn carried(&mut self, call: &Call, args: &[Value]) -> Done<Vec<Value>> {
        let service = &self.program().services[usize::from(call.service)];
        let code = service.operations[usize::from(call.operation)].code;
        self.begun(code, args)
    }

    /// Advances a message by one stage.
    pub(super) fn deliver(&mut self, id: ThreadId) -> Done<()> {
        let program = self.program();
        let Some(at) = program.network.link_of(id) else {
            return Ok(());
        };
        let link = program.network.links[at];
        let number = usize::from(id - link.first);
        let (client, server) = (
            program.origin(link.from),
            Machine::Server(link.service, link.server),
        );
        self.state.takes_turn(program, at, number);
        let Message {
            operation,
            is_copy,
            way,
            ..
        } = self.state.letters[at][number].clone();
        match way {
            DeliveryStage::Asks { .. } if !self.arrives(Some(client), server) => {
                self.see_answered(id, link.service, operation, link.server, &Outcome::Silence);
                self.worked(at, number, Outcome::Silence)
            }
            DeliveryStage::Asks { locals, .. } => {
                if self.is_lost(id, link, operation, LossKind::Request)? {
                    return self.worked(at, number, Outcome::Silence);
                }
                let comes_again = !is_copy && self.comes_again(link, operation)?;
                if comes_again {
                    self.double(at, number)?;
                }
                let mut frame = self.frame_of(link, operation, id, locals.clone());
                let outcome = self.go_on(&mut frame, Some(operation), 0, false)?;
                self.see_answered(id, link.service, operation, link.server, &outcome);
                if comes_again {
                    self.is_doubled(at, number, locals);
                }
                self.worked(at, number, outcome)
            }
            DeliveryStage::Works(pending) => {
                let mut frame = self.frame_of(link, operation, id, pending.locals);
                let outcome = self.go_on(&mut frame, Some(operation), pending.pc, true)?;
                self.see_answered(id, link.service, operation, link.server, &outcome);
                self.worked(at, number, outcome)
            }
            DeliveryStage::Answers { .. } if !self.state.reaches(program, server, client) => {
                self.state.letters[at][number].way = DeliveryStage::Lost;
                Ok(())
            }
            DeliveryStage::Answers { values, .. } => {
                let is_lost = self.is_lost(id, link, operation, LossKind::Answer)?;
                self.state.letters[at][number].way = match is_lost {
                    true => DeliveryStage::Lost,
                    false => DeliveryStage::Answered(values),
                };
                Ok(())
            }
            DeliveryStage::Answered(_) | DeliveryStage::Lost => Ok(()),
        }
    }

    fn frame_of(&self, link: Link, operation: u8, id: ThreadId, locals: Vec<Value>) -> Frame {
        let service = &self.program().services[usize::from(link.service)];
        Frame {
            code: service.operations[usize::from(operation)].code,
            locals,
            who: Who::Server {
                service: link.service,
                server: link.server,
                thread: Some(id),
            },
        }
    }

    /// Whether the adversary loses this message: one fault.
    fn is_lost(&mut self, id: ThreadId, link: Link, operation: u8, what: LossKind) -> Done<bool> {
        let arrives = self.loss(link.service, operation, 1, what)?;
        let is_lost = arrives == [false];
        if is_lost {
            self.see(Observation::Lost {
                thread: id,
                server: link.server,
                answer: what == LossKind::Answer,
            });
        }
        Ok(is_lost)
    }

    /// Updates a message with the outcome of its operation.
    fn worked(&mut self, at: usize, number: usize, outcome: Outcome) -> Done<()> {
        let program = self.program();
        let delay = program.network.delay(program.network.links[at].service);
        let left = delay.map_or(1, |delay| delay.most);
        let letter = &mut self.state.letters[at][number];
        letter.way = match outcome {
            Outcome::Waits(pending) => {
                (letter.is_last, letter.is_copy) = (false, false); // It is no longer under way.
                DeliveryStage::Works(pending)
            }
            _ if !letter.is_awaited => {
                self.remove(at, number);
                return Ok(());
            }
            Outcome::Silence => DeliveryStage::Lost,
            Outcome::No => DeliveryStage::Answers { left, values: None },
            Outcome::Yes(values) => DeliveryStage::Answers {
                left,
                values: Some(values),
            },
        };
        Ok(())
    }

    /// Removes a message and renumbers later ones.
    pub(super) fn remove(&mut self, at: usize, number: usize) {
        let first = self.program().network.links[at].first;
        self.state.letters[at].remove(number);
        let id = |number: usize| first + u8::try_from(number).unwrap_or(0);
        self.see(Observation::Gone(id(number)));
        for next in number..self.state.letters[at].len() {
            self.see(Observation::Renumbered {
                from: id(next + 1),
                to: id(next),
            });
        }
    }

    /// Takes the replies that have arrived; later ones are discarded. A timeout closes the
    /// connections with outstanding requests.
    pub(super) fn hear(&mut self, thread: ThreadId, call: &Call) -> Vec<(ServerId, Outcome)> {
        let program = self.program();
        let gives_up = !self.state.has_heard(program, thread, call);
        let mut outcomes = Vec::new();
        for (at, link) in program.network.links.iter().enumerate() {
            if is_of(link, thread, call)
                && let Some(outcome) = self.hear_of(at, thread, gives_up)
            {
                outcomes.push((link.server, outcome));
            }
        }
        outcomes
    }

    /// Stops awaiting the message on a link, and returns its outcome.
    fn hear_of(&mut self, at: usize, thread: ThreadId, gives_up: bool) -> Option<Outcome> {
        let letters = &mut self.state.letters[at];
        let number = letters.iter().position(|letter| letter.is_awaited)?;
        let letter = &mut letters[number];
        let outcome = match &letter.way {
            DeliveryStage::Asks { .. } | DeliveryStage::Works(_) => {
                letter.is_awaited = false;
                letter.is_last = gives_up && letter.asks();
                return Some(Outcome::Silence);
            }
            DeliveryStage::Answers { .. } | DeliveryStage::Lost => Outcome::Silence,
            DeliveryStage::Answered(None) => Outcome::No,
            DeliveryStage::Answered(Some(values)) => Outcome::Yes(values.clone()),
        };
        if let Outcome::Yes(_) = outcome {
            let first = self.program().network.links[at].first;
            self.see(Observation::Heard {
                letter: first + u8::try_from(number).unwrap_or(0),
                thread,
            });
        }
        self.remove(at, number);
        Some(outcome)
    }

    /// Abandons the calls of a stopped thread.
    pub(super) fn give_up_all(&mut self, thread: ThreadId) {
        for at in 0..self.state.letters.len() {
            if self.program().network.links[at].from == Sender::of(thread) {
                self.hear_nothing_of(at);
            }
        }
    }

    fn hear_nothing_of(&mut self, at: usize) {
        let letters = &mut self.state.letters[at];
        let Some(number) = letters.iter().position(|letter| letter.is_awaited) else {
            return;
        };
        let letter = &mut letters[number];
        match letter.way {
            DeliveryStage::Asks { .. } | DeliveryStage::Works(_) => {
                letter.is_awaited = false;
                letter.is_last = letter.asks();
            }
            DeliveryStage::Answers { .. } | DeliveryStage::Answered(_) | DeliveryStage::Lost => {
                self.remove(at, number);
            }
        }
    }
}
