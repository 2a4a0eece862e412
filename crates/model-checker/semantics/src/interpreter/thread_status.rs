//! Read-only views of a state, for printed traces and stored schedules: what a thread does next, whether it is paused, and the
//! simplified form of a value.
//!
//! A thread runs in atomic *steps*. Between two steps it stands at a *yield point*, and the field `rests` of its code lists these
//! points. An *observation* is a record of what a step did. Unique ids come from *pools*, which belong to the clients and the
//! services.

use fencepost_language::program::{Instruction, Program, ThreadId, Ticks};

use super::{ObservedValue, State, Value};

/// The status of a thread.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ThreadStatus {
    /// The thread is at `wait any`, where it can stay for any length of time.
    Away,
    /// The thread waits this many more ticks for its first step.
    Coming(Ticks),
    /// The step with this label is next.
    Next(String),
    /// The thread is stopped.
    Done,
}

impl State {
    /// The status of a thread.
    #[must_use]
    pub fn stands(&self, program: &Program, id: ThreadId) -> ThreadStatus {
        let thread = &self.threads[id];
        let code = program.thread_code(id);
        if !thread.running {
            return ThreadStatus::Done;
        }
        let is_first = code
            .rests
            .first()
            .is_some_and(|point| point.pc == thread.pc);
        match code.lines.get(usize::from(thread.pc)) {
            Some(Instruction::WaitAny) => ThreadStatus::Away,
            Some(Instruction::Wait { .. }) if is_first && thread.left > 0 => {
                ThreadStatus::Coming(thread.left)
            }
            _ => {
                let point = code.rests.iter().find(|point| point.pc == thread.pc);
                ThreadStatus::Next(
                    point
                        .and_then(|point| point.label.clone())
                        .unwrap_or_default(),
                )
            }
        }
    }

    /// The remaining ticks of the pause of a thread, its client or its node. Returns `None` if the thread is not paused, and
    /// `Some(None)` if the pause can last for any time.
    #[must_use]
    pub fn pause_of(&self, program: &Program, id: ThreadId) -> Option<Option<Ticks>> {
        let targets = program.pauses_of_thread(id);
        self.paused
            .iter()
            .find(|pause| targets.contains(&pause.of))
            .map(|pause| pause.left)
    }
}

impl Value {
    /// The simplified form in which observations carry the value. Compound values lose their content and become `Whole`.
    #[must_use]
    pub fn shown(&self) -> ObservedValue {
        match self {
            Value::None => ObservedValue::None,
            Value::YesNo(flag) => ObservedValue::YesNo(*flag),
            Value::Number(number) => ObservedValue::Number(*number),
            Value::Choice(word) => ObservedValue::Choice(*word),
            Value::Client(client) => ObservedValue::Client(*client),
            Value::Server(server) => ObservedValue::Server(*server),
            Value::Id { pool, number } => ObservedValue::Id(id_number(*pool, *number)),
            Value::Counter(number) => ObservedValue::Counter(*number),
            Value::Timer(left) => ObservedValue::Timer(*left),
            Value::Instant(at) => ObservedValue::Number(*at),
            Value::Snapshot { current, .. } => ObservedValue::Snapshot(*current),
            Value::Grant {
                to: Some(client), ..
            } => ObservedValue::Client(*client),
            Value::Grant { to: None, .. } => ObservedValue::None,
            Value::Stamp(_) | Value::List(_) | Value::Record(_) | Value::Table(_) | Value::Data => {
                ObservedValue::Whole
            }
        }
    }
}

/// The distance between the numbers of two consecutive pools of ids.
const ID_STEP: u16 = crate::next_state::IDS_PER_POOL;

/// The number by which observations name an id.
fn id_number(pool: u8, number: u16) -> u16 {
    u16::from(pool) * ID_STEP + number
}
