//! The value parser of `--property`.

use std::ffi::OsStr;

use clap::builder::{NonEmptyStringValueParser, PossibleValue, TypedValueParser};
use clap::{Arg, Command};
use fencepost_job_line::Harm;
use indexmap::IndexSet;

use crate::PropertyId;

/// Offers the built-in names for help and completion, but accepts any name, because the model may
/// declare a property of its own.
#[derive(Clone)]
pub(super) struct PropertyName;

impl TypedValueParser for PropertyName {
    type Value = PropertyId;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<PropertyId, clap::Error> {
        let name = NonEmptyStringValueParser::new().parse_ref(command, arg, value)?;
        Ok(PropertyId::from_name(&name))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let of_jobs = Harm::ALL.map(Harm::name).into_iter();
        let names = PropertyId::predefined()
            .map(PropertyId::name)
            .chain(of_jobs);
        Some(Box::new(
            IndexSet::<_>::from_iter(names)
                .into_iter()
                .map(PossibleValue::from),
        ))
    }
}
