//! Imports the lock operations from a history that was recorded by Jepsen, a tool that tests distributed systems.
//!
//! A Jepsen *operation* has a `process`, a function `f` and a `type`. An operation of the type `invoke` starts a call, and the next
//! operation of its process completes the call: `ok` is a success, `fail` is a rejection, and `info` is an unknown outcome. A process
//! takes no further part after `info`. The *nemesis* is the process that injects faults, and is ignored. A *fence* is a fencing token.

mod grants;
mod values;

use std::collections::{BTreeSet, HashMap};

use fencepost_document::collections::IntoTree;
use serde_json::Value;

use super::BadLine;
use super::dialect::Dialect;
use super::entries::Entries;
use super::listed::Listed;
use super::names::NAMES;
use crate::event::{Op, Outcome};
use crate::history::History;
use crate::summary::median;
use crate::time::Nanos;
use crate::unit::Unit;
use crate::unix_times::SHORTEST_CALL;

/// Whether a line has the keys of a Jepsen operation, and not the `op` of Fencepost's own format.
pub(super) fn is_operation(entries: &Entries<'_>) -> bool {
    let has = |key| entries.0.iter().any(|it| it.0 == key);
    !has("op") && has("type") && has("f")
}

/// When an operation was logged.
#[derive(Clone, Copy, Default)]
struct Stamp {
    time: Option<Nanos>,
    /// The number of stamps up to and including this stamp. It orders the operations of a history without times.
    position: Nanos,
}

/// An invocation and its completion. With [`Op::Lost`], the end of a process.
struct Call {
    process: i64,
    op: Op,
    result: Outcome,
    /// The key, in a test of several independent locks.
    lock: Option<Box<str>>,
    fence: Option<u64>,
    /// The value of the invocation.
    argument: Value,
    /// Whether `argument` is known to name the lock or the client.
    is_explained: bool,
    /// The value of the completion, if that is `:ok`.
    reply: Option<Value>,
    start: Stamp,
    end: Option<Stamp>,
    /// The line number of the completion, or of the invocation if there is no completion.
    line: u32,
}

impl Call {
    fn new(process: i64, op: Op, start: Stamp, line: u32) -> Call {
        Call {
            process,
            op,
            result: Outcome::Unknown,
            lock: None,
            fence: None,
            argument: Value::Null,
            is_explained: false,
            reply: None,
            start,
            end: None,
            line,
        }
    }
}

pub(super) struct Import<'a> {
    dialect: &'a Dialect,
    /// The fields that `--map` names and that no operation has had so far, each as its index in `NAMES` and its path.
    unseen: BTreeSet<(usize, &'a str)>,
    unit: Unit,
    calls: Vec<Call>,
    /// For each process, the index in `calls` of its call that has not been completed.
    pending: HashMap<i64, usize>,
    /// The owner that each process acts for, where operations name it.
    clients: HashMap<i64, String>,
    latest: Stamp,
    is_untimed: bool,
    other_functions: Listed,
}

impl<'a> Import<'a> {
    pub(super) fn new(unit: Unit, dialect: &'a Dialect) -> Import<'a> {
        Import {
            dialect,
            unseen: dialect
                .renamed()
                .filter(|(_, path)| *path != "-")
                .into_set(),
            unit,
            calls: Vec::new(),
            pending: HashMap::new(),
            clients: HashMap::new(),
            latest: Stamp::default(),
            is_untimed: false,
            other_functions: Listed::default(),
        }
    }

    pub(super) fn add(&mut self, operation: &Value, line: u32) -> Result<(), BadLine> {
        self.read(operation, line).map_err(|it| (line, it))
    }

    fn read(&mut self, operation: &Value, line: u32) -> Result<(), String> {
        let word = |key: &str| Some(operation[key].as_str()?.trim_start_matches(':'));
        let process = match (operation["process"].as_i64(), word("process")) {
            (Some(process), _) => Some(process),
            (None, Some("nemesis")) => return Ok(()),
            (None, text) => text.and_then(|it| it.parse().ok()),
        };
        let (Some(process), Some(kind), Some(function)) = (process, word("type"), word("f")) else {
            return Err("a Jepsen operation needs `type`, `f` and a numeric `process`".to_owned());
        };
        match self.op(function) {
            Some(op) => self.pair(operation, process, kind, op, line)?,
            None if self.dialect.skips(function) => {}
            None => self.other_functions.add(function),
        }
        if kind == "info" {
            let time = self.time(operation)?.or(self.latest.time);
            let end = self.stamp(time);
            self.calls.push(Call {
                end: Some(end),
                ..Call::new(process, Op::Lost, end, line)
            });
        }
        Ok(())
    }

    fn op(&self, function: &str) -> Option<Op> {
        match (self.dialect.op(function), function) {
            _ if self.dialect.skips(function) => None,
            (Some(op @ (Op::Acquire | Op::Renew | Op::Release)), _) => Some(op),
            (_, "lock") => Some(Op::Acquire),
            (_, "refresh") => Some(Op::Renew),
            (_, "unlock") => Some(Op::Release),
            _ => None,
        }
    }

    /// The value of a field, if the user has said where it is.
    fn mapped<'v>(&mut self, operation: &'v Value, name: &str) -> Option<&'v Value> {
        let alias = self.dialect.renamed().find(|it| NAMES[it.0] == name)?;
        let value = values::at(operation, alias.1);
        if !value.is_null() {
            self.unseen.remove(&alias);
        }
        Some(value)
    }

    /// Starts a call for an invocation, or completes the open call of the process. `kind` is the operation's `type`.
    fn pair(
        &mut self,
        operation: &Value,
        process: i64,
        kind: &str,
        op: Op,
        line: u32,
    ) -> Result<(), String> {
        let stamp = self.stamp(self.time(operation)?);
        self.is_untimed |= stamp.time.is_none();
        // In a test of several independent locks, the value is a pair of the lock's key and the actual value.
        let (lock, value) = match operation["value"].as_array().map(Vec::as_slice) {
            Some([key, value]) => (key, value),
            _ => (&operation["value"]["lock"], &operation["value"]),
        };
        let mapped_lock = self.mapped(operation, "lock");
        let lock = mapped_lock.unwrap_or(lock);
        let client = self.mapped(operation, "client").unwrap_or(&value["client"]);
        let fence = self.mapped(operation, "token").unwrap_or(&value["fence"]);
        if !client.is_null() && client != "" {
            self.clients.entry(process).or_insert_with(|| text(client));
        }
        let result = match kind {
            "ok" => Outcome::Ok,
            "fail" => Outcome::Refused,
            "info" => Outcome::Unknown,
            "invoke" => {
                if let Some(open) = self.pending.insert(process, self.calls.len()) {
                    let open = self.calls[open].line;
                    return Err(format!(
                        "process {process} has not completed its call of line {open}"
                    ));
                }
                self.calls.push(Call {
                    lock: (!lock.is_null()).then(|| text(lock).into()),
                    argument: value.clone(),
                    is_explained: !lock.is_null() || client == value || is_ownership(value),
                    ..Call::new(process, op, stamp, line)
                });
                return Ok(());
            }
            _ => {
                return Err(format!(
                    "`type` is `{kind}`: expected `invoke`, `ok`, `fail` or `info`"
                ));
            }
        };
        let reply = self.mapped(operation, "result").unwrap_or(value);
        let call = self.pending.remove(&process).map(|it| &mut self.calls[it]);
        let call = call.filter(|it| it.op == op);
        let call = call.ok_or_else(|| {
            format!(
                "process {process} has not invoked `{}`",
                text(&operation["f"])
            )
        })?;
        (call.result, call.end, call.line) = (result, Some(stamp), line);
        // A completion repeats the value of its invocation, unless the test replaces it.
        let is_success = !reply.is_null() && *reply == call.argument || is_ownership(reply);
        let reply = if is_success {
            &Value::Bool(true)
        } else {
            reply
        };
        call.reply = (result == Outcome::Ok).then(|| reply.clone());
        if let Some(lock) = mapped_lock.filter(|it| !it.is_null()) {
            call.lock.get_or_insert_with(|| text(lock).into());
        }
        call.fence = match fence {
            Value::Null => None,
            fence => Some(fence.as_u64().ok_or("`fence` must be an integer from 0")?),
        };
        // A fence of 0 means that the call did not get a token.
        call.fence.take_if(|it| *it == 0);
        Ok(())
    }

    fn stamp(&mut self, time: Option<Nanos>) -> Stamp {
        let position = self.latest.position + 1;
        self.latest = Stamp { time, position };
        self.latest
    }

    fn time(&self, operation: &Value) -> Result<Option<Nanos>, String> {
        let time = Some(&operation["time"]).filter(|it| !it.is_null());
        let time = time.map(|it| self.unit.time(&text(it), self.dialect.zone));
        time.transpose().map_err(|why| format!("`time`: {why}"))
    }

    /// The unit in which the times count from 1970, if the calls are too short for the nanoseconds that were read.
    pub(super) fn unix_unit(&self) -> Option<Unit> {
        let unit = Unit::since_1970(self.calls.first()?.start.time? as f64)?;
        let calls = self.calls.iter().filter(|call| call.op != Op::Lost);
        let length = |call: &Call| Some(call.end?.time?.saturating_sub(call.start.time?));
        let is_too_short = median(calls.filter_map(length))? < SHORTEST_CALL;
        (is_too_short && unit != Unit::Nanoseconds && !self.is_untimed).then_some(unit)
    }

    pub(super) fn finish(mut self, history: &mut History) -> Result<(), BadLine> {
        if let Some(&(field, path)) = self.unseen.first() {
            return Err((
                1,
                format!(
                    "`--map {}={path}` matches nothing; a Jepsen history takes one path such as `value.name` for each of `lock`, `client`, `token` and `result`",
                    NAMES[field]
                ),
            ));
        }
        values::find_refusals(&mut self.calls, self.dialect, history);
        values::name_locks(&mut self.calls, history)?;
        grants::add_events(&self, history)?;
        history.is_untimed = self.is_untimed;
        if self.is_untimed {
            let assumption = "operations happen in the order of their lines";
            history.assumptions.push(assumption.to_owned());
        }
        history.advice_on_other_lines = self.other_functions.advice_on_events();
        history
            .warnings
            .extend(self.other_functions.titled("ignored operations"));
        Ok(())
    }
}

/// Whether a value is that of a fenced lock, with no other key that could matter.
fn is_ownership(value: &Value) -> bool {
    let is_known = |key: &String| matches!(&**key, "client" | "fence" | "node" | "uid");
    value.as_object().is_some_and(|it| it.keys().all(is_known))
}

fn text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => "nil".to_owned(),
        _ => value.to_string(),
    }
}
