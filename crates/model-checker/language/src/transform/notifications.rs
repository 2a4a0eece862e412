//! The queue in which the notifications of one name wait at a client. The modelling language calls a notification a `notice`.
//!
//! Each place in the queue is an entry of [`Program::notices`] with the same name. Code refers to the head.
//!
//! Notices with an idempotent handler are merged when their queue is full. That under-approximates the model, so a
//! proof comes from [`Program::with_repeated_handlers`] or from [`Program::without_merged_notices`].
//!
//! Merging means that a new notification replaces the last entry of the queue, so the handler runs less often than it would in
//! reality. To *under-approximate* is to leave out executions: a violation that is found is real, but the absence of violations
//! proves nothing. To *over-approximate* is to add executions, which keeps a proof valid.

use crate::program::{Base, ClientId, Expr, Instruction, Literal, Pc, Program, Ticks, Type};

/// How many notices of one name can wait at a client.
const CAPACITY: usize = 4;

/// The queue of one notice at one client.
#[derive(Debug)]
pub struct NotificationQueue {
    /// The places in the queue, starting with the head. Each place is an index into the program's `notices`.
    pub places: Vec<u8>,
    /// Whether a new notification replaces the last entry of a full queue. Otherwise the search stops following that execution.
    pub merges: bool,
    /// The index of a client variable that only ever receives fresh ids, if the handler ignores every notification that carries a
    /// different id. An ignored notification can never matter again, so its place in the queue counts as free.
    pub session: Option<u16>,
}

impl Program {
    /// Adds the places behind the head of each queue.
    pub fn queue_notices(&mut self) {
        let heads = self.notices.len();
        for _ in 1..CAPACITY.min(usize::from(u8::MAX) / heads.max(1)) {
            self.notices.extend_from_within(..heads);
        }
    }

    /// An over-approximation, if any notices are merged: each of their handlers may notify its own client again, so
    /// that one waiting notice stands for any number.
    pub fn with_repeated_handlers(&self) -> Option<Program> {
        self.prefix_merging_handlers(|notice, within| {
            let again = Instruction::Notify {
                client: Expr::MeClient,
                notice,
                value: None,
                within,
            };
            // The handler either jumps to its original code at line 2, or first notifies its client again at line 1.
            vec![Instruction::Either(vec![2, 1]), again]
        })
    }

    /// Returns the exact model, or `None` if no notifications are merged. In the exact model, the search stops following an
    /// execution in which a queue overflows. The handlers begin with a no-op that keeps them from counting as idempotent.
    pub fn without_merged_notices(&self) -> Option<Program> {
        self.prefix_merging_handlers(|_, _| vec![Instruction::Jump(1)])
    }

    /// Inserts instructions at the start of each handler that can miss a run because of merging. `prefix` builds the instructions
    /// from the notification and its longest delay. Returns `None` if there is no such handler.
    fn prefix_merging_handlers(
        &self,
        prefix: impl Fn(u8, Ticks) -> Vec<Instruction>,
    ) -> Option<Program> {
        let mut prefixes = std::collections::BTreeMap::new();
        for (client, it) in self.clients.iter_enumerated() {
            for handler in &self.kinds[usize::from(it.kind)].handlers {
                if self.notice_queue(client, handler.notice).merges
                    && !repeats(&self.codes[handler.code].lines)
                    && let Some(delay) = self.notice_delay(client, handler.notice)
                {
                    prefixes.insert(handler.code, prefix(handler.notice, delay));
                }
            }
        }
        let mut program = (!prefixes.is_empty()).then(|| self.clone())?;
        for (code, lines) in prefixes {
            let code = &mut program.codes[code];
            // An idempotent handler has no other jump.
            if let Some(Instruction::Branch(_, otherwise)) = code.lines.first_mut() {
                *otherwise += Pc::try_from(lines.len()).expect("a short prefix");
            }
            code.spans.splice(0..0, vec![0..0; lines.len()]);
            code.lines.splice(0..0, lines);
        }
        Some(program)
    }

    /// How late a notice can be at a place of a client's queue; `None` if the place is never used.
    pub fn notice_delay(&self, client: ClientId, place: u8) -> Option<u16> {
        let delays = self
            .codes
            .iter()
            .flat_map(|code| &code.lines)
            .filter_map(|line| match line {
                Instruction::Notify { notice, within, .. } => self
                    .notice_queue(client, *notice)
                    .places
                    .contains(&place)
                    .then_some(*within),
                _ => None,
            });
        delays.max()
    }

    /// The queue of a notice at a client.
    pub fn notice_queue(&self, client: ClientId, notice: u8) -> NotificationQueue {
        let client = &self.clients[client];
        let mut lines = client
            .threads
            .clone()
            .flat_map(|thread| &self.thread_code(thread).lines);
        let is_awaited = lines
            .any(|line| matches!(line, Instruction::Await { notice: it, .. } if *it == notice));
        let handlers = &self.kinds[usize::from(client.kind)].handlers;
        let handlers = || handlers.iter().filter(|it| it.notice == notice);
        let is_idempotent = !is_awaited
            && handlers().all(|it| !it.takes_value && is_idempotent(&self.codes[it.code].lines));
        // This is true if the notification is only ever sent to the caller of an operation, and without a delay.
        let is_reply = self
            .codes
            .iter()
            .flat_map(|it| &it.lines)
            .all(|line| match line {
                Instruction::Notify {
                    notice: it,
                    client,
                    within,
                    ..
                } if *it == notice => *client == Expr::Caller && *within == 0,
                _ => true,
            });
        // Within a tick, an idempotent handler matters once before and once after the step of each thread.
        let needed = match (is_idempotent, handlers().next()) {
            (_, Some(handler)) if repeats(&self.codes[handler.code].lines) => 1,
            (true, None) => 1,
            (true, Some(_)) if is_reply => 1,
            (true, Some(_)) => client.threads.len() + 1,
            (false, _) => usize::MAX,
        };
        let name = &self.notices[usize::from(notice)].name;
        let places = (0..=u8::MAX)
            .zip(&self.notices)
            .filter(|(_, it)| it.name == *name);
        let places: Vec<u8> = places.map(|(place, _)| place).take(needed).collect();
        let session = match handlers().collect::<Vec<_>>()[..] {
            [handler]
                if handler.takes_value && !is_awaited && !self.is_assertion(handler.code, 0) =>
            {
                compared_id(&self.codes[handler.code].lines)
            }
            _ => None,
        };
        let session = session.filter(|it| {
            client
                .threads
                .clone()
                .flat_map(|thread| self.lines_of(thread))
                .all(|line| keeps_fresh(line, *it))
        });
        NotificationQueue {
            merges: places.len() == needed,
            places,
            session,
        }
    }
}

/// Whether a handler comes from [`Program::with_repeated_handlers`]. In a model's own text only services can notify.
fn repeats(lines: &[Instruction]) -> bool {
    matches!(lines, [_, Instruction::Notify { .. }, ..])
}

/// Whether running a handler twice in a row does the same as running it once: it only assigns constants and restarts
/// threads, and all of it is under at most one condition.
fn is_idempotent(lines: &[Instruction]) -> bool {
    lines.iter().enumerate().all(|(at, line)| match line {
        Instruction::Set(place, Expr::Value(_))
        | Instruction::StartTimer(place, Expr::Value(_)) => place.path.is_empty(),
        Instruction::StartThread(thread) => lines[..at].contains(&Instruction::StopThread(*thread)),
        Instruction::Branch(_, otherwise) => at == 0 && usize::from(*otherwise) + 1 >= lines.len(),
        line => matches!(
            line,
            Instruction::Drop(_)
                | Instruction::StopThread(_)
                | Instruction::Step
                | Instruction::Stop
                | Instruction::End
        ),
    })
}

/// The client variable `v` of a handler that lies entirely under `if x is v`, where `x` is the id that it takes.
fn compared_id(lines: &[Instruction]) -> Option<u16> {
    let [Instruction::Branch(Expr::Is(a, b), otherwise), ..] = lines else {
        return None;
    };
    let (Expr::Load(a), Expr::Load(b)) = (&**a, &**b) else {
        return None;
    };
    let is_plain = a.ty == Type::Id && a.path.is_empty() && b.path.is_empty();
    match (a.base, b.base) {
        (Base::Local(0), Base::Client(variable)) | (Base::Client(variable), Base::Local(0))
            if is_plain && usize::from(*otherwise) + 1 >= lines.len() =>
        {
            Some(variable)
        }
        _ => None,
    }
}

/// Whether a line gives a client variable no other value than a fresh id or `none`.
fn keeps_fresh(line: &Instruction, variable: u16) -> bool {
    line.written_places()
        .all(|it| it.base != Base::Client(variable))
        || matches!(
            line,
            Instruction::Set(_, Expr::FreshId | Expr::Value(Literal::None))
        )
}
