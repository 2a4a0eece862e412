//! The model's parameters and the length of a tick, from which a driver configures itself.
//!
//! A replay executes a path of a model on real servers, and a *driver* turns the model's operations into requests to one kind of
//! server. A *tick* is the model's unit of time, and `tick` is its length in real time.

use std::collections::BTreeMap;
use std::str::FromStr;
use std::time::Duration;

use fencepost_loader::Settings;

use crate::error::{Error, Result};

#[derive(Clone)]
pub(crate) struct Config {
    settings: BTreeMap<String, String>,
    pub(crate) tick: Duration,
}

impl Config {
    pub(crate) fn new(settings: &Settings, tick: Duration) -> Config {
        let all = Settings::default().changes_to(settings).into_iter();
        Config {
            settings: all.filter_map(|it| Some((it.key, it.value?))).collect(),
            tick,
        }
    }

    /// Whether the model uses real durations such as `30s` instead of ticks. Such a model cannot be replayed.
    pub(crate) fn is_timed(&self) -> bool {
        self.settings.contains_key("time.step")
    }

    pub(super) fn get<T: FromStr>(&self, name: &str) -> Result<T> {
        let text = self
            .settings
            .get(name)
            .ok_or_else(|| Error::setup(format!("the driver needs the parameter `{name}`")))?;
        text.trim_matches('"').parse().map_err(|_| {
            Error::setup(format!(
                "`{name} = {text}` cannot be replayed; set a plain value"
            ))
        })
    }

    /// A parameter that must be one of the words that the driver implements.
    pub(super) fn choice(&self, name: &str, words: &[&'static str]) -> Result<&'static str> {
        let word: String = self.get(name)?;
        words.iter().copied().find(|it| *it == word).ok_or_else(|| {
            Error::setup(format!(
                "`{name} = {word}` cannot be replayed; use {}",
                words.join(" or ")
            ))
        })
    }

    /// A parameter that is a number of ticks, converted to real time.
    pub(super) fn duration(&self, name: &str) -> Result<Duration> {
        Ok(self.tick * self.get(name)?)
    }
}
