//! The value of an instant in a timed program.
//!
//! [`Value`] is released and cannot gain variants, so a [`Stamp`] is stored as a list of mixed values. Only this module knows
//! that. Code that does not know the type of a value matches on [`ValueKind`].

use fencepost_language::program::CodeId;
use fencepost_language::program::timing::Nanos;

use crate::interpreter::Value;

/// Whether a [`Value`] consists of other values.
pub(crate) enum ValueKind<Parts> {
    Scalar,
    /// An instant of a timed program.
    Stamp,
    /// A queue, set, record or table.
    Compound(Parts),
}

impl<'a> ValueKind<&'a [Value]> {
    #[inline]
    pub(crate) fn of(value: &'a Value) -> Self {
        match value {
            Value::List(all) if is_stamp(all) => Self::Stamp,
            Value::List(all) | Value::Record(all) | Value::Table(all) => Self::Compound(all),
            _ => Self::Scalar,
        }
    }
}

impl<'a> ValueKind<&'a mut [Value]> {
    #[inline]
    pub(crate) fn of_mut(value: &'a mut Value) -> Self {
        match value {
            Value::List(all) if is_stamp(all) => Self::Stamp,
            Value::List(all) | Value::Record(all) | Value::Table(all) => Self::Compound(all),
            _ => Self::Scalar,
        }
    }
}

/// The members of a queue or set have one type, so they never begin like this.
#[inline]
fn is_stamp(list: &[Value]) -> bool {
    matches!(list, [Value::Instant(_), Value::Choice(_), ..])
}

/// A reading of a clock plus a constant.
#[derive(Clone, Debug)]
pub(super) struct Stamp {
    pub(super) reading: Reading,
    /// The clock that was read, as an index into the program's settings.
    pub(super) setting: u8,
    pub(super) plus: Nanos,
    /// The true time since the reading. Normalisation forgets it.
    pub(super) age: Nanos,
    /// The reading minus the current true time, with the age measured at the clock's rate. Likewise forgotten.
    pub(super) lead: Nanos,
    /// Earlier readings, each with its lowest threshold that this reading has not reached, if there is one.
    pub(super) earlier: Vec<(u16, u8)>,
}

/// What is known of the time at which a clock was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reading {
    /// In the current event, by this code.
    Current(CodeId),
    /// The position among the stored readings, oldest first.
    Stored(u16),
    /// Every clock has reached all its thresholds.
    Past,
    /// Nothing, because it is never compared.
    Untracked,
}

impl Stamp {
    pub(super) fn of(value: &Value) -> Option<Stamp> {
        let Value::List(parts) = value else {
            return None;
        };
        let [Value::Instant(reading), Value::Choice(setting), rest @ ..] = &parts[..] else {
            return None;
        };
        let mut words = rest.iter().filter_map(|it| match it {
            Value::Number(word) => Some(Nanos::from(*word)),
            _ => None,
        });
        let mut next = || Some(words.next()? << 32 | words.next()? & 0xFFFF_FFFF);
        let (plus, age, lead) = (next()?, next()?, next()?);
        let earlier =
            words.map(|it| Some(((it >> 8).try_into().ok()?, (it & 0xFF).try_into().ok()?)));
        Some(Stamp {
            reading: match *reading {
                -1 => Reading::Untracked,
                -2 => Reading::Past,
                0.. => Reading::Stored((*reading).try_into().ok()?),
                _ => Reading::Current((-3 - reading).try_into().ok()?),
            },
            setting: *setting,
            plus,
            age,
            lead,
            earlier: earlier.collect::<Option<_>>()?,
        })
    }

    /// Changes a value if it is a stamp.
    pub(super) fn update(value: &mut Value, change: impl FnOnce(&mut Stamp)) {
        if let Some(mut stamp) = Stamp::of(value) {
            change(&mut stamp);
            *value = stamp.into();
        }
    }
}

impl From<Stamp> for Value {
    fn from(stamp: Stamp) -> Value {
        let reading = match stamp.reading {
            Reading::Untracked => -1,
            Reading::Past => -2,
            Reading::Stored(position) => position.into(),
            Reading::Current(code) => -3 - i32::from(code),
        };
        let times = [stamp.plus, stamp.age, stamp.lead]
            .into_iter()
            .flat_map(|time| {
                let [a, b, c, d, e, f, g, h] = time.to_be_bytes();
                [[a, b, c, d], [e, f, g, h]].map(i32::from_be_bytes)
            });
        let earlier = stamp.earlier.iter();
        let earlier = earlier.map(|it| i32::from(it.0) << 8 | i32::from(it.1));
        let head = [Value::Instant(reading), Value::Choice(stamp.setting)];
        Value::List(
            head.into_iter()
                .chain(times.chain(earlier).map(Value::Number))
                .collect(),
        )
    }
}

impl Value {
    /// For an instant of a timed program, how far it is ahead of true time. Normalised states do not know that.
    pub fn distance_from_now(&self) -> Option<Nanos> {
        Stamp::of(self).map(|it| it.lead + it.plus)
    }
}
