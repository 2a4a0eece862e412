//! The menu that links a page of `explore` to other configurations of its model: the fix, and the model's variants.
//!
//! A *variant* is a named set of settings in the model file, and an *override* is a setting from the command line. A *mount* is the
//! URL prefix of a configuration. It names a variant, and the number of fixes that have been applied in turn.

use fencepost_check::job::JobCheck;
use fencepost_check::{CheckPlan, CheckResult};
use fencepost_loader::{ModelFile, Override};
use fencepost_report::html::jobs::options;
use fencepost_semantics::property::PropertyId;
use fencepost_trace::escape::markup;

use crate::mount::Mount;

/// A configuration of the model that is served.
#[derive(Clone, Debug, Default)]
pub struct Selection {
    /// The variant, as `--variant` would name it.
    pub variant: Option<String>,
    /// The settings, as `--fencing`, `--set` and `--clients` would give them.
    pub overrides: Vec<Override>,
    /// The properties that `--accept` would name, because the fix violates them.
    pub accept: Vec<PropertyId>,
    pub(super) name: String,
}

impl Selection {
    fn of(plan: &CheckPlan) -> Selection {
        Selection {
            variant: plan.variant.clone(),
            overrides: plan.overrides.clone(),
            accept: plan.accepted.to_vec(),
            name: plan.configuration_name(),
        }
    }

    fn is_variant(&self, name: &str) -> bool {
        self.variant.as_deref() == Some(name) && self.overrides.is_empty()
    }
}

#[derive(Debug, Default)]
pub(super) struct Menu {
    own: Selection,
    /// The name and the summary of each variant.
    variants: Vec<(String, String)>,
    /// The configuration of the fix, and the text of its link as HTML.
    fix: Option<(Selection, String)>,
}

fn link_text(verb: &str, options: &str) -> String {
    format!("{verb}: <code>{}</code>", markup(options))
}

fn variants(file: Option<&ModelFile>) -> Vec<(String, String)> {
    let all = file.into_iter().flat_map(|file| &file.variants);
    all.map(|variant| {
        (
            variant.name.clone(),
            variant.summary.clone().unwrap_or_default(),
        )
    })
    .collect()
}

impl Menu {
    pub(super) fn of(check: &CheckResult) -> Menu {
        let advice = &check.advice.fix;
        let checked = (advice.checked.as_ref()).map(|it| (&it.candidate, "Open the fix"));
        let unchecked = (advice.unchecked.as_ref()).map(|it| (it, "Check a possible fix"));
        let of_settings = checked.or(unchecked).map(|(candidate, verb)| {
            (
                Selection::of(&candidate.plan),
                link_text(verb, &candidate.arguments()),
            )
        });
        Menu {
            own: Selection::of(&check.plan),
            variants: variants(check.plan.file.as_deref()),
            fix: of_settings,
        }
    }

    pub(super) fn of_jobs(check: &JobCheck) -> Menu {
        let plan = &check.plan;
        let own = Selection {
            variant: plan.variant.clone(),
            overrides: plan.overrides.clone(),
            accept: plan
                .accepted
                .iter()
                .map(|harm| harm.name().into())
                .collect(),
            name: plan.configuration_name(),
        };
        let fix = check
            .advice
            .fix
            .as_ref()
            .zip(check.overrides_with_fix())
            .map(|(fix, overrides)| {
                (
                    Selection {
                        overrides,
                        name: "the fix".to_owned(),
                        ..own.clone()
                    },
                    link_text("Open the fix", &options(&fix.jobs)),
                )
            });
        Menu {
            own,
            variants: variants(Some(&plan.file)),
            fix,
        }
    }

    /// Selects a variant without the user's overrides. With `--fencing off`, the variant `fenced` would not be what its name says.
    pub(super) fn variant(&self, name: &str) -> Result<Selection, String> {
        if self.variants.iter().any(|it| it.0 == name) {
            Ok(Selection {
                variant: Some(name.to_owned()),
                name: format!("variant {name}"),
                ..Selection::default()
            })
        } else {
            Err(format!("The model has no variant \"{name}\"."))
        }
    }

    pub(super) fn fix(&self) -> Result<Selection, String> {
        let fix = self.fix.as_ref().map(|it| it.0.clone());
        fix.ok_or_else(|| format!("The check of {} did not find a fix.", self.own.name))
    }

    /// Renders the links for a `page` below `mount`. `first` is the menu of the configuration on the command line.
    pub(super) fn html(&self, mount: &Mount, page: &str, first: &Menu) -> String {
        let link = |to: Mount, attributes: &str, text: &str| {
            format!("<a href=\"{to}{page}#/steps/0\" {attributes}>{text}</a> ")
        };
        let mut html = String::new();
        if let Some((_, text)) = &self.fix {
            html += &link(mount.with_fixes(mount.fixes + 1), "class=\"fix\"", text);
        }
        if let Some(fixes) = mount.fixes.checked_sub(1) {
            html += &link(mount.with_fixes(fixes), "class=\"back\"", "Undo the change");
        } else if mount.variant.is_some() {
            let text = format!("Back to {}", markup(&first.own.name));
            html += &link(Mount::default(), "class=\"back\"", &text);
        }
        if self.variants.is_empty() {
            return html;
        }
        html += if first.own.overrides.is_empty() {
            "<p class=\"variants\">Variants: "
        } else {
            "<p class=\"variants\">Variants, without your settings: "
        };
        for (name, summary) in &self.variants {
            let to = if first.own.is_variant(name) {
                Mount::default()
            } else {
                Mount::of_variant(name)
            };
            let (summary, is_current) = (markup(summary), self.own.is_variant(name));
            let attributes = format!("title=\"{summary}\" aria-current=\"{is_current}\"");
            html += &link(to, &attributes, &markup(name));
        }
        html + "</p>"
    }
}
