//! The key `pace` of a client, which says how long each step of the client takes. Both the short
//! form and the long form of a model file have this key.
//!
//! A *tick* is the model's unit of time.

use fencepost_document::SpecError;
use fencepost_document::fields::Fields;

/// A value of `pace`. Without the key, a step takes at most one tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Pace {
    /// A step takes any time.
    Any,
    /// A step takes exactly one tick.
    Lockstep,
}

impl Pace {
    pub(crate) const ALL: [Pace; 2] = [Pace::Any, Pace::Lockstep];

    pub(crate) fn read(client: &Fields<'_>) -> Result<Option<Pace>, SpecError> {
        let choices = Pace::ALL.map(|it| (it.word(), it));
        let pace = client.optional("pace").map(|it| it.choice(&choices));
        pace.transpose()
    }

    pub(crate) fn word(self) -> &'static str {
        match self {
            Pace::Any => "any",
            Pace::Lockstep => "lockstep",
        }
    }
}
