//! [`Input`] is what the playground's page sends for a check: the text of a model, and the equivalents of the command line's
//! options.
//!
//! A *variant* is a named set of settings in the model. *Jobs* describe some work as one line of steps each. The text of the page's
//! job editor arrives as a JSON list in the setting `jobs`. The *ideal lock* is the built-in file that is used for jobs without a
//! real lock.

use fencepost_check::{CheckPlan, Options, WantedFixes};
use fencepost_document::SpecError;
use fencepost_document::node::{Node, Value};
use fencepost_document::wording::for_a_shell;
use fencepost_document::{SourceText, toml};
use fencepost_loader::{ModelFile, Override, STORAGE, jobs};
use fencepost_report::Invocation;
use fencepost_semantics::property::PropertyId;
use serde::{Deserialize, Serialize};

use crate::job_text;

#[derive(Clone, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Input {
    pub(crate) text: String,
    pub(crate) variant: Option<String>,
    /// The key and the value of each `--set`.
    set: Vec<(String, String)>,
    property: Vec<String>,
    accept: Vec<String>,
    try_faults: bool,
}

pub(crate) fn invocation() -> Invocation {
    Invocation {
        program: "fencepost".to_owned(),
        explorer: ([127, 0, 0, 1], 3000).into(),
    }
}

impl Input {
    /// The name of the download, which reports and commands use too.
    pub(crate) fn file_name(&self) -> String {
        let root = toml::parse_recovering(&SourceText::file("", &*self.text)).root;
        let name = root.entry("name").and_then(|it| it.node.text());
        let is_word = |it: &str| !it.is_empty() && it.bytes().all(|it| it.is_ascii_alphanumeric());
        let name = name.filter(|it| it.split('-').all(is_word));
        format!("{}.toml", name.unwrap_or("model"))
    }

    /// An unchanged model of the catalogue is loaded as built in, so that its commands need no download.
    pub(crate) fn file(&self) -> Result<ModelFile, Vec<SpecError>> {
        let mut entries = fencepost_catalogue::entries().iter();
        match entries.find(|(_, text)| *text == self.text) {
            Some((name, text)) => fencepost_catalogue::parse(name, text),
            None if self.text == jobs::IDEAL_LOCK_TEXT => ModelFile::ideal_lock(),
            None => ModelFile::parse(&self.file_name(), &self.text),
        }
    }

    /// The value of one `--set`.
    pub(crate) fn setting(&self, key: &str) -> Option<&str> {
        let found = self.set.iter().find(|(other, _)| other == key);
        found.map(|(_, value)| value.as_str())
    }

    /// The entries of the job editor.
    pub(crate) fn job_lines(&self) -> Option<Vec<String>> {
        serde_json::from_str(self.setting(jobs::JOBS)?).ok()
    }

    /// An error or a report, with help that fits the job editor if the jobs come from there.
    pub(crate) fn reworded(&self, text: &str) -> String {
        match self.job_lines() {
            Some(_) => job_text::with_help_for_page(text),
            None => text.to_owned(),
        }
    }

    pub(crate) fn options(&self) -> Result<Options, SpecError> {
        if !self.property.is_empty() && !self.accept.is_empty() {
            return Err(SpecError::new(
                "--accept cannot be used with --property; remove one of the two options",
            ));
        }
        let set = self.set.iter().map(|(key, value)| match self.job_lines() {
            Some(entries) if key == jobs::JOBS => job_text::setting(&entries),
            _ => Override::parse(&format!("{key}={value}")),
        });
        let ids = |names: &[String]| names.iter().map(|it| PropertyId::from_name(it)).collect();
        Ok(Options {
            variant: self.variant.clone(),
            set: fencepost_loader::in_applied_order(set.collect::<Result<_, _>>()?),
            property: ids(&self.property),
            accept: ids(&self.accept),
            try_faults: self.try_faults,
            fixes: WantedFixes::All,
            ..Options::default()
        })
    }

    pub(crate) fn command(&self, file: &ModelFile, set: &[Override]) -> String {
        let mut command = invocation().check_all(file.argument(), set);
        let flags = [
            ("variant", self.variant.as_slice()),
            ("property", &self.property),
            ("accept", &self.accept),
        ];
        for (flag, values) in flags {
            command.extend(
                values
                    .iter()
                    .map(|it| format!(" --{flag} {}", for_a_shell(it))),
            );
        }
        if self.try_faults {
            command += " --try-faults";
        }
        command
    }

    /// Returns a copy of this input in which `lines` replace the jobs that were checked. The new jobs are written where the
    /// old jobs were: in a setting, in the variant or at the top level of the file.
    pub(crate) fn with_jobs(&self, lines: &[String]) -> Option<Input> {
        let mut fixed = self.clone();
        if let Some((_, value)) = fixed.set.iter_mut().find(|(key, _)| key == jobs::JOBS) {
            let entries = job_text::with_jobs(&self.job_lines().unwrap_or_default(), lines);
            *value = serde_json::json!(entries).to_string();
            return Some(fixed);
        }
        let root = toml::parse_recovering(&SourceText::file("", &*self.text)).root;
        let is_chosen =
            |variant: &&Node| variant.get("name").and_then(Node::text) == self.variant.as_deref();
        let variant = root.items_of("variant").iter().find(is_chosen);
        let of_variant = variant.and_then(|variant| variant.get("set")?.get(jobs::JOBS));
        let checked = of_variant.or(root.get(jobs::JOBS))?;
        let items = Vec::from_iter(lines.iter().map(|line| Value::Text(line.clone()).written()));
        let list = if self.text[checked.place.span()].contains('\n') {
            format!("[\n  {},\n]", items.join(",\n  "))
        } else {
            format!("[{}]", items.join(", "))
        };
        fixed.text.replace_range(checked.place.span(), &list);
        Some(fixed)
    }

    /// Returns an input that has this input's model and the settings of a fix.
    pub(crate) fn with_settings_of(&self, plan: &CheckPlan, file: &ModelFile) -> Input {
        let pair = |it: &Override| {
            Some((
                it.key().to_owned(),
                it.argument().split_once('=')?.1.to_owned(),
            ))
        };
        let accept = plan.accepted.iter().filter(|_| self.property.is_empty());
        Input {
            text: self.text.clone(),
            variant: plan.variant.clone().filter(|_| needs_variant(plan, file)),
            set: plan.overrides.iter().filter_map(pair).collect(),
            property: self.property.clone(),
            accept: accept.map(ToString::to_string).collect(),
            try_faults: false,
        }
    }
}

/// Whether the variant still decides a setting. Otherwise its name, such as `unfenced`, would only contradict the fix.
fn needs_variant(plan: &CheckPlan, file: &ModelFile) -> bool {
    let is_set = |key: &str| plan.overrides.iter().any(|own| own.key() == key);
    let settings = file.as_variant(plan.variant.as_deref(), &[]).ok();
    // Without a variant, the page checks all variants unless there is a setting, and a storage brings settings of its own.
    plan.overrides.is_empty()
        || is_set(STORAGE)
        || settings.is_none_or(|settings| !settings.iter().all(|entry| is_set(&entry.key)))
}
