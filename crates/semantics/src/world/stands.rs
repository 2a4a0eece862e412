//! Where a thread stands, for whoever asks from outside.

use fencepost_language::program::{Line, PauseOf, Program, ThreadId, Ticks};

use super::{Held, Shown, State};

/// Where a thread stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stands {
    /// It rests, and goes on when it likes.
    Away,
    /// It waits for its first step, for so many ticks more.
    Coming(Ticks),
    /// The step with this label is next.
    Next(String),
    /// It is stopped.
    Done,
}

impl State {
    /// Where a thread stands.
    #[must_use]
    pub fn stands(&self, program: &Program, id: ThreadId) -> Stands {
        let thread = &self.threads[usize::from(id)];
        let code = &program.codes[usize::from(program.threads[usize::from(id)].code)];
        if !thread.running {
            return Stands::Done;
        }
        let is_first = code.rests.first().is_some_and(|rest| rest.pc == thread.pc);
        match code.lines.get(usize::from(thread.pc)) {
            Some(Line::WaitAny) => Stands::Away,
            Some(Line::Wait { .. }) if is_first && thread.left > 0 => Stands::Coming(thread.left),
            _ => {
                let rest = code.rests.iter().find(|rest| rest.pc == thread.pc);
                Stands::Next(rest.and_then(|rest| rest.label.clone()).unwrap_or_default())
            }
        }
    }

    /// If a thread is paused, alone or with its node, for how many ticks more; `Some(None)` if only the
    /// adversary knows.
    #[must_use]
    pub fn pause_of(&self, program: &Program, id: ThreadId) -> Option<Option<Ticks>> {
        let client = program.threads[usize::from(id)].client;
        let node = program.clients[usize::from(client)].node;
        let stops = |of: PauseOf| of == PauseOf::Thread(id) || of == PauseOf::Node(node);
        self.paused
            .iter()
            .find(|pause| stops(pause.of))
            .map(|pause| pause.left)
    }
}

impl Held {
    /// As it is shown to people.
    #[must_use]
    pub fn shown(&self) -> Shown {
        match self {
            Held::None => Shown::None,
            Held::YesNo(flag) => Shown::YesNo(*flag),
            Held::Number(number) => Shown::Number(*number),
            Held::Choice(word) => Shown::Choice(*word),
            Held::Client(client) => Shown::Client(*client),
            Held::Server(server) => Shown::Server(*server),
            Held::Id { pool, number } => Shown::Id(u16::from(*pool) * ID_STEP + number),
            Held::Counter(number) => Shown::Counter(*number),
            Held::Timer(left) => Shown::Timer(*left),
            Held::Instant(at) => Shown::Number(*at),
            Held::Snapshot { current, .. } => Shown::Snapshot(*current),
            Held::Grant {
                to: Some(client), ..
            } => Shown::Client(*client),
            Held::Grant { to: None, .. } => Shown::None,
            Held::List(_) | Held::Record(_) | Held::Table(_) | Held::Data => Shown::Whole,
        }
    }
}

/// The numbers of ids of different pools are so far apart.
const ID_STEP: u16 = crate::rules::IDS_PER_POOL;
