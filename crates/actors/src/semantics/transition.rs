//! Computes the *world*, a state of the whole system of actors, that follows from a step.
//!
//! - A *step* is a wait of some *ticks* (the unit of time) or a list of moves. A *move* is one actor's handling of one input.
//! - A handler's *reaction* is the actor's new state, its commands and its events. An *event* says what the move means for the lock,
//!   such as a grant or a write. The *ledger* records the events and checks the built-in properties.
//! - A *deadline* is a timer that fires on time even while its actor is paused. Most of its effects are *deferred* until the actor
//!   resumes.
//! - A *hold* is a pause that begins after a handler has run. The handler's messages are *held* until the actor resumes.
//! - A *watchdog* is the countdown of a `never_longer_than` property. It runs while the property's condition is true.
//! - A *boundary* is a condition of the user's that limits which states are searched.

use std::sync::Arc;
use std::time::Duration;

use smallvec::SmallVec;

use super::condition::Condition;
use super::countdown::{Countdown, Window};
use super::failure::{Failure, catch_panic, invalid};
use super::handlers::Handlers;
use super::ledger::{Lease, Ledger};
use super::message_set;
use super::network::Message;
use super::reaction::{Call, Commands, Effects, Reaction};
use super::settings::Settings;
use super::start::before_first_step;
use super::step::{Envelope, Input, Move, Step};
use super::value::Value;
use super::world::{Choice, Process, Timer, World};
use crate::event::{Event, Kind};

type TimerFilter = Arc<dyn Fn(&Value) -> bool + Send + Sync>;

/// The rules of a system: everything that is needed to compute the next world.
#[derive(Clone)]
pub(crate) struct Machine {
    pub(crate) settings: Settings,
    pub(crate) handlers: Arc<Handlers>,
    /// A timer is a deadline if any of these filters accepts it.
    pub(crate) deadlines: Vec<TimerFilter>,
    pub(crate) boundaries: Vec<Condition>,
    /// Whether a property or a boundary reads the states of the actors.
    pub(crate) has_conditions: bool,
    /// Conditions, and how long each may last.
    pub(crate) watchdogs: Vec<(Condition, Duration)>,
    /// If this is set and a move can be repeated immediately, each message that the move sends stands for one or more copies. That
    /// forgets the number of copies, so it adds executions.
    pub(crate) folds_resends: bool,
}

/// A callback that receives each move that is made, with its events.
pub(crate) type Listener<'a> = &'a mut dyn FnMut(&Move, &[Event]);

impl Machine {
    pub(crate) fn before_start(&self) -> World {
        let actors = self.settings.names.len();
        let failure = self.validate().err();
        let process = |actor| match failure {
            None => before_first_step(&self.settings, actor, || {
                self.call(actor, Call::Start { storage: None }).ok()
            }),
            Some(_) => Process::default(),
        };
        World {
            actors: Vec::from_fn(actors, process),
            watchdogs: vec![Countdown::Never; self.watchdogs.len()],
            faults_left: self
                .settings
                .faults
                .iter()
                .map(|fault| fault.count)
                .collect(),
            ledger: Ledger::new(if self.settings.has_events { actors } else { 0 }),
            failure,
            ..World::default()
        }
    }

    pub(crate) fn validate(&self) -> Result<(), Failure> {
        self.settings.validate()?;
        if self.settings.tick.is_none() && !(self.watchdogs.is_empty() && self.deadlines.is_empty())
        {
            return invalid("`deadlines` and `never_longer_than` need a clock; use `System::new`");
        }
        self.watchdogs
            .iter()
            .try_for_each(|(_, longest)| self.watchdog(*longest).map(drop))
    }

    pub(crate) fn call(&self, actor: usize, call: Call) -> Result<Arc<Reaction>, Failure> {
        self.handlers.call(&self.settings, actor, call)
    }

    pub(crate) fn next(&self, world: &World, step: &Step) -> World {
        self.next_with(world, step, &mut |_, _| {})
    }

    pub(crate) fn next_with(&self, before: &World, step: &Step, listener: Listener<'_>) -> World {
        let mut world = before.clone();
        world.ledger.evidence.clear();
        if let Step::Wait(ticks) = step {
            world.wait(*ticks);
        } else if world.failure.is_none() {
            let result = step.moves().iter().try_for_each(|next| {
                let mut events = Vec::new();
                let result = self.make_move(&mut world, next, step.holds(next.actor), &mut events);
                listener(next, &events);
                result
            });
            world.failure = result.and_then(|()| self.set_watchdogs(&mut world)).err();
            world.ledger.judge_work(&before.ledger);
            let is_set = self.settings.network_is_set();
            if is_set {
                message_set::forget_unneeded(&self.settings, &mut world.network);
            }
            world.ledger.forget_unused_grants(&mut world.network);
            if is_set {
                message_set::merge_copies(&self.settings, &mut world.network);
            }
        }
        world
    }

    /// The index of the watchdog that belongs to this property.
    pub(crate) fn watchdog_of(&self, property: &str) -> Option<usize> {
        let mut watchdogs = self.watchdogs.iter();
        watchdogs.position(|(condition, _)| condition.name == property)
    }

    /// Returns a countdown that reaches zero one tick after the longest time that the condition may last.
    fn watchdog(&self, longest: Duration) -> Result<Countdown, Failure> {
        match self.settings.ticks("a time limit", longest)?.checked_add(1) {
            Some(ticks) => Ok(Countdown::Ticks(ticks)),
            None => invalid("a time limit has too many ticks; choose a longer tick"),
        }
    }

    pub(crate) fn is_within_boundaries(&self, world: &World) -> Result<bool, Failure> {
        for boundary in &self.boundaries {
            if !boundary.holds(&self.settings, world)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Starts or stops each watchdog according to its condition. No watchdog starts before all actors have started. No watchdog starts
    /// beyond a boundary either, so an execution continues there only for a limited time.
    fn set_watchdogs(&self, world: &mut World) -> Result<(), Failure> {
        if !self.watchdogs.is_empty() && !world.is_beyond_boundary {
            world.is_beyond_boundary = !self.is_within_boundaries(world)?;
        }
        if world.actors.iter().any(|process| process.is_unstarted) {
            return Ok(());
        }
        for (index, (condition, longest)) in self.watchdogs.iter().enumerate() {
            let is_idle = matches!(world.watchdogs[index], Countdown::Never | Countdown::ZERO);
            if (world.is_beyond_boundary && is_idle) || !condition.holds(&self.settings, world)? {
                world.watchdogs[index] = Countdown::Never;
            } else if world.watchdogs[index] == Countdown::Never {
                world.watchdogs[index] = self.watchdog(*longest)?;
            }
        }
        Ok(())
    }

    fn make_move(
        &self,
        world: &mut World,
        next: &Move,
        is_held: bool,
        events: &mut Vec<Event>,
    ) -> Result<(), Failure> {
        let actor = next.actor;
        let calls = handlers_of(world, actor, &next.input);
        let received = self.take_input(world, next)?;
        if next.input == Input::Resume && !is_held {
            let latest = self.settings.limit("the delay", self.settings.delay)?;
            world.network.send_held(actor, latest);
        }
        for (handler, call) in calls.into_iter().enumerate() {
            if world.is_paused(actor) {
                return self.defer(world, actor, call, events);
            }
            let reaction = self.call(actor, call)?;
            let crash = next.crash.filter(|crash| crash.handler == handler);
            let effects = crash.map_or(&reaction.effects, |crash| {
                &reaction.crash_points[crash.point].effects
            });
            let is_repeated =
                self.folds_resends && !is_held && self.can_repeat(world, next, received, &reaction);
            let before = world.actors[actor].state.replace(reaction.state.clone());
            if let Some(index) = received
                && !reaction.is_idle(before.as_ref())
            {
                world.ledger.receive(&mut world.network, index);
            }
            for event in &effects.events {
                if next.input == Input::Resume && event.kind.is_work() {
                    continue; // `defer` has recorded it.
                }
                self.require_actors(actor, event)?;
                let message = received.map(|index| &world.network.messages[index]);
                message_set::require_needs(&self.settings, event, message)?;
                self.record(world, event, received, &effects.commands)?;
                events.push(*event);
            }
            if let (Some(index), Input::Receive(_)) = (received, &next.input)
                && !self.settings.network_is_set()
            {
                world.network.remove(index);
            }
            self.send(world, actor, effects, is_repeated, is_held)?;
            self.execute(world, actor, &effects.commands)?;
            if let Some(crash) = crash {
                world.faults_left[crash.fault].count_down();
                world.crash(actor);
                break;
            }
        }
        Ok(())
    }

    /// Applies the part of a move that needs no handler. Returns the index of the message to receive, if any.
    fn take_input(&self, world: &mut World, next: &Move) -> Result<Option<usize>, Failure> {
        let actor = next.actor;
        if let Some(fault) = next.fault {
            world.faults_left[fault].count_down();
        }
        let index = |sent: &Envelope| world.network.link(sent.src, actor).start + sent.position;
        match &next.input {
            Input::Start => world.actors[actor] = Process::default(),
            Input::Restart => {}
            Input::Receive(sent) | Input::ReceiveCopy(sent) => return Ok(Some(index(sent))),
            Input::Lose(sent) => world.network.remove(index(sent)),
            Input::Timeout(timer) => world.cancel_timer(actor, timer),
            Input::Choose(key, _) => world
                .choices
                .retain(|open| (open.actor, &open.key) != (actor, key)),
            Input::Pause(length) | Input::Hold(length) => {
                world.actors[actor].pause = Some(Window {
                    earliest: Countdown::Ticks(1),
                    latest: self.settings.limit("a pause", *length)?,
                });
            }
            Input::Resume => {
                world.actors[actor].pause = None;
                world.deferred.retain(|(owner, _)| *owner != actor);
            }
            Input::Crash => world.crash(actor),
        }
        Ok(None)
    }

    /// Handles a deadline that fires during a pause. The actor's state, its cancelled timers and the start or end of its critical
    /// section take effect immediately. The call is stored, and runs again for its other effects when the actor resumes.
    fn defer(
        &self,
        world: &mut World,
        actor: usize,
        call: Call,
        events: &mut Vec<Event>,
    ) -> Result<(), Failure> {
        let reaction = self.call(actor, call.clone())?;
        world.actors[actor].state = Some(reaction.state.clone());
        for (timer, _) in reaction.effects.commands.timers.values() {
            world.cancel_timer(actor, timer);
        }
        for event in &reaction.effects.events {
            if event.kind.is_work() {
                self.require_actors(actor, event)?;
                world.ledger.set_work(event);
                events.push(*event);
            }
        }
        world.deferred.push((actor, call));
        world.deferred.sort_by_key(|(owner, _)| *owner);
        Ok(())
    }

    /// Whether the move leaves its actor's state unchanged, and can be made again at once.
    fn can_repeat(
        &self,
        world: &World,
        next: &Move,
        received: Option<usize>,
        reaction: &Reaction,
    ) -> bool {
        if world.actors[next.actor].state.as_ref() != Some(&reaction.state) {
            return false;
        }
        if let Input::Timeout(timer) = &next.input
            && let Some((_, Some(range))) = reaction.effects.commands.timers.get(&timer.key())
        {
            let window = self.settings.timer(next.actor, range);
            return window.is_ok_and(|window| window.earliest.is_zero());
        }
        received.is_some_and(|index| {
            world.network.messages[index].is_repeated
                || self.settings.unlimited_duplicates().is_some()
        })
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

    /// Enters an event in the ledger. `received` is the index of the message that the actor is handling, if any.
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
                    return invalid(
                        "a lease has a duration of zero; give its duration, or `Unlimited`",
                    );
                }
                let lease = Lease {
                    client,
                    server: actor,
                    ticks_left,
                    predates_crash: false,
                };
                ledger.mark_older_messages(network, lease, received);
                let is_renewal = matches!(kind, Kind::Renew(_));
                ledger.grant(network, lease, received, is_renewal, self.settings.quorum);
            }
            Kind::Release => {
                ledger.release(
                    actor,
                    client,
                    received.map(|index| &network.messages[index]),
                );
            }
            Kind::Token(token) => ledger.token(client, token),
            Kind::StartWork | Kind::EndWork => ledger.set_work(event),
            Kind::Read(version) if commands.sends_to(client) => ledger.read(actor, version),
            Kind::Read(_) => {
                return invalid(format!(
                    "a read by {name} is in a step that sends it nothing; map the resource's \
                     response, or check a forwarded read with an invariant"
                ));
            }
            Kind::Write(_) | Kind::BlindWrite => {
                let Some(index) = received.filter(|it| network.messages[*it].src == client) else {
                    return invalid(format!(
                        "a write by {name} is in a step that receives nothing from it; map the step that accepts its \
                         request, or check a forwarded write with an invariant"
                    ));
                };
                ledger.write(network, index, kind);
            }
        }
        Ok(())
    }

    fn send(
        &self,
        world: &mut World,
        src: usize,
        effects: &Effects,
        is_repeated: bool,
        is_held: bool,
    ) -> Result<(), Failure> {
        let settings = &self.settings;
        for (dst, msg) in effects.commands.sends.iter().cloned() {
            settings.require_actor("a message", dst)?;
            let is_read =
                |event: &Event| matches!(event.kind, Kind::Read(_)) && event.client == dst;
            world.ledger.send(src, dst, &msg);
            let mut context = world
                .ledger
                .context(src, dst, effects.events.iter().any(is_read));
            // Only a write needs to carry its sender's grant, and interchangeable servers do not accept writes.
            context
                .under
                .take_if(|_| settings.interchangeable.contains(&dst));
            let latest = if is_held {
                Countdown::Never
            } else {
                settings.limit("the delay", settings.delay)?
            };
            let message = Message {
                src,
                dst,
                msg,
                latest,
                is_repeated,
                is_held,
                context,
            };
            if is_repeated {
                let order_matters = !settings.reordering || settings.has_events;
                world.network.remove_repeat_of(&message, order_matters);
            }
            world.network.send(message);
        }
        Ok(())
    }

    /// Executes the commands other than sends.
    fn execute(&self, world: &mut World, actor: usize, commands: &Commands) -> Result<(), Failure> {
        for (timer, range) in commands.timers.values().cloned() {
            world.cancel_timer(actor, &timer);
            if let Some(range) = range {
                let window = self.settings.timer(actor, &range)?;
                let is_deadline = catch_panic(|| self.deadlines.iter().any(|names| names(&timer)))?;
                if is_deadline && window.latest == Countdown::Never {
                    return invalid("a deadline is set to `model_timeout()`; give it a duration");
                }
                world.timers.push(Timer {
                    actor,
                    timer,
                    window,
                    is_deadline,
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

/// The handlers that a move runs. Only the end of a pause can have several.
pub(crate) fn handlers_of(world: &World, actor: usize, input: &Input) -> SmallVec<Call, 1> {
    let process = &world.actors[actor];
    let state = || process.state.clone().expect("the actor is up");
    match input.clone() {
        Input::Start => SmallVec::from([Call::Start { storage: None }]),
        Input::Restart => SmallVec::from([Call::Start {
            storage: process.storage.clone(),
        }]),
        Input::Receive(sent) | Input::ReceiveCopy(sent) => SmallVec::from([Call::Message {
            state: state(),
            src: sent.src,
            msg: sent.msg,
        }]),
        Input::Timeout(timer) => SmallVec::from([Call::Timeout {
            state: state(),
            timer,
        }]),
        Input::Choose(_, choice) => SmallVec::from([Call::Random {
            state: state(),
            choice,
        }]),
        Input::Resume => {
            let own = world.deferred.iter().filter(|(owner, _)| *owner == actor);
            own.map(|(_, call)| call.clone()).collect()
        }
        Input::Lose(_) | Input::Pause(_) | Input::Hold(_) | Input::Crash => SmallVec::new(),
    }
}
