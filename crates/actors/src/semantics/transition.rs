//! What a step does.

use std::sync::Arc;

use super::handlers::{Call, Commands, Failure, Handlers, Reaction};
use super::ledger::{Lease, Ledger};
use super::network::Message;
use super::settings::{Settings, invalid};
use super::step::{Input, Move, Step};
use super::world::{Choice, Pause, Process, Timer, World};
use crate::event::{Event, Kind};

#[derive(Clone)]
pub(crate) struct Machine {
    pub(crate) settings: Settings,
    pub(crate) handlers: Arc<Handlers>,
}

/// Is told each move that is made, with its events.
pub(crate) type Listener<'a> = &'a mut dyn FnMut(&Move, &[Event]);

impl Machine {
    pub(crate) fn start(&self, listener: Listener<'_>) -> World {
        let actors = self.settings.names.len();
        let world = World {
            actors: vec![Process::default(); actors],
            faults_left: self.settings.faults.iter().map(|it| it.count).collect(),
            ledger: Ledger::new(actors),
            failure: self.settings.validate().err(),
            ..World::default()
        };
        let starts = (0..actors).map(|actor| Move::new(actor, Input::Start));
        self.next(&world, &Step::Moves(starts.collect()), listener)
    }

    pub(crate) fn next(&self, world: &World, step: &Step, listener: Listener<'_>) -> World {
        let mut world = world.clone();
        world.ledger.evidence.clear();
        let Step::Moves(moves) = step else {
            world.tick();
            return world;
        };
        for next in moves {
            if world.failure.is_some() {
                break;
            }
            let result = self.make_move(&mut world, next);
            match &result {
                Ok(Some(reaction)) => listener(next, &reaction.events),
                _ => listener(next, &[]),
            }
            world.failure = result.err();
        }
        world.ledger.forget_unused_grants(&mut world.network);
        world
    }

    fn make_move(&self, world: &mut World, next: &Move) -> Result<Option<Arc<Reaction>>, Failure> {
        let actor = next.actor;
        if let Some(fault) = next.fault {
            world.faults_left[fault].count_down();
        }
        let mut received = None;
        match &next.input {
            Input::Start | Input::Restart => {}
            Input::Receive(it) | Input::ReceiveCopy(it) => {
                received = Some(world.network.link(it.src, actor).start + it.position);
            }
            Input::Lose(it) => world
                .network
                .remove(world.network.link(it.src, actor).start + it.position),
            Input::Timeout(timer) => world
                .timers
                .retain(|it| (it.actor, &it.timer) != (actor, timer)),
            Input::Choose(key, _) => world
                .choices
                .retain(|it| (it.actor, &it.key) != (actor, key)),
            Input::Pause(length) => {
                let deadline = self.settings.limit("a pause", *length)?;
                world.actors[actor].pause = Some(Pause {
                    deadline,
                    has_lasted_a_tick: false,
                });
            }
            Input::Resume => world.actors[actor].pause = None,
            Input::Crash => world.crash(actor),
        }
        let Some(call) = handler_for(&world.actors[actor], &next.input) else {
            return Ok(None);
        };

        let reaction = self.handlers.call(actor, call)?;
        let before = world.actors[actor].state.replace(reaction.state.clone());
        let is_ignored = before == world.actors[actor].state
            && reaction.commands == Commands::default()
            && reaction.events.is_empty();
        if !is_ignored && let Some(index) = received {
            world.ledger.receive(&mut world.network, index);
        }
        for event in &reaction.events {
            self.require_actors(actor, event)?;
            self.record(world, event, received, &reaction.commands)?;
        }
        if let (Some(index), Input::Receive(_)) = (received, &next.input) {
            world.network.remove(index);
        }
        self.execute(world, actor, &reaction)?;
        Ok(Some(reaction))
    }

    fn require_actors(&self, actor: usize, event: &Event) -> Result<(), Failure> {
        self.settings
            .require_actor("an event", event.actor.max(event.client))?;
        if event.actor != actor {
            let names = &self.settings.names;
            return invalid(format!(
                "a step of {} is mapped to an event of {}; the first argument of an event must be `src` of `Sent`, \
                 `dst` of `Received`, or `id` of `Timeout`",
                names[actor], names[event.actor]
            ));
        }
        Ok(())
    }

    fn record(
        &self,
        world: &mut World,
        event: &Event,
        received: Option<usize>,
        commands: &Commands,
    ) -> Result<(), Failure> {
        let World {
            ledger, network, ..
        } = world;
        let Event {
            actor,
            client,
            kind,
        } = *event;
        let name = &self.settings.names[client];
        match kind {
            Kind::Grant(length) | Kind::Renew(length) => {
                let ticks_left = self.settings.limit("a lease", length)?;
                if ticks_left.is_zero() {
                    return invalid("a lease lasts no time; give its duration, or `Unlimited`");
                }
                let lease = Lease {
                    client,
                    server: actor,
                    ticks_left,
                    predates_crash: false,
                };
                ledger.grant(lease, matches!(kind, Kind::Renew(_)), self.settings.quorum);
            }
            Kind::Release => {
                ledger.release(actor, client, received.map(|it| network.messages[it].src));
            }
            Kind::Token(token) => ledger.token(client, token),
            Kind::Read if commands.sends.iter().any(|it| it.0 == client) => {}
            Kind::Read => {
                return invalid(format!(
                    "a read by {name} is in a step that sends it nothing; map the resource's answer, or check a \
                     forwarded read with an invariant"
                ));
            }
            Kind::Write | Kind::BlindWrite => {
                let Some(index) = received.filter(|it| network.messages[*it].src == client) else {
                    return invalid(format!(
                        "a write by {name} is in a step that receives nothing from it; map the step that accepts its \
                         request, or check a forwarded write with an invariant"
                    ));
                };
                ledger.write(network, index, kind == Kind::BlindWrite);
            }
        }
        Ok(())
    }

    fn execute(&self, world: &mut World, actor: usize, reaction: &Reaction) -> Result<(), Failure> {
        let Reaction {
            commands, events, ..
        } = reaction;
        for (dst, msg) in commands.sends.iter().cloned() {
            self.settings.require_actor("a message", dst)?;
            let answers_read = events.contains(&Event::read(actor.into(), dst.into()));
            let context = world.ledger.context(actor, dst, answers_read);
            let deadline = self.settings.limit("the delay", self.settings.delay)?;
            world.network.send(Message {
                src: actor,
                dst,
                msg,
                deadline,
                context,
            });
        }
        for (timer, range) in commands.timers.values().cloned() {
            world
                .timers
                .retain(|it| (it.actor, &it.timer) != (actor, &timer));
            if let Some(range) = range {
                let (earliest, deadline) = self.settings.timer(actor, &range)?;
                world.timers.push(Timer {
                    actor,
                    timer,
                    earliest,
                    deadline,
                });
                world.timers.sort_by_key(|it| (it.actor, it.timer.key()));
            }
        }
        for (key, options) in commands.choices.clone() {
            world
                .choices
                .retain(|it| (it.actor, &it.key) != (actor, &key));
            if !options.is_empty() {
                world.choices.push(Choice {
                    actor,
                    key,
                    options,
                });
                world
                    .choices
                    .sort_by(|a, b| (a.actor, &a.key).cmp(&(b.actor, &b.key)));
            }
        }
        if commands.save.is_some() {
            world.actors[actor].storage.clone_from(&commands.save);
            world.ledger.save(actor);
        }
        Ok(())
    }
}

fn handler_for(process: &Process, input: &Input) -> Option<Call> {
    let state = process.state.clone();
    Some(match input.clone() {
        Input::Start | Input::Restart => Call::Start {
            storage: process.storage.clone(),
        },
        Input::Receive(it) | Input::ReceiveCopy(it) => Call::Message {
            state: state?,
            src: it.src,
            msg: it.msg,
        },
        Input::Timeout(timer) => Call::Timeout {
            state: state?,
            timer,
        },
        Input::Choose(_, choice) => Call::Random {
            state: state?,
            choice,
        },
        Input::Lose(_) | Input::Pause(_) | Input::Resume | Input::Crash => return None,
    })
}
