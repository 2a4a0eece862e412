//! The other configurations to which a page leads: the fix, and the variants of the model.

use fencepost_check::{CheckPlan, CheckResult};
use fencepost_loader::Override;
use fencepost_semantics::property::PropertyId;
use fencepost_trace::escape::markup;

use crate::mount::Mount;

/// A configuration of the model that is served.
#[derive(Clone, Debug, Default)]
pub struct Selection {
    /// As `--variant`.
    pub variant: Option<String>,
    /// As `--fencing`, `--set` and `--clients`.
    pub overrides: Vec<Override>,
    /// As `--accept`: what a fix costs.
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
    /// Each name and summary.
    variants: Vec<(String, String)>,
    /// With the text of its link, as HTML.
    fix: Option<(Selection, String)>,
}

impl Menu {
    pub(super) fn of(check: &CheckResult) -> Menu {
        let advice = &check.advice;
        let checked = (advice.fix.as_ref()).map(|it| (&it.candidate, "Open the fix"));
        let unchecked = (advice.unchecked.as_ref()).map(|it| (it, "Check a possible fix"));
        let link = |plan: &CheckPlan, verb: &str, options: &str| {
            (
                Selection::of(plan),
                format!("{verb}: <code>{}</code>", markup(options)),
            )
        };
        let of_settings = checked
            .or(unchecked)
            .map(|(candidate, verb)| link(&candidate.plan, verb, &candidate.arguments()));
        let of_jobs = || {
            let (plan, options) = check.job_fix()?;
            let verb = match check.job_answer.as_ref()?.fix.as_ref()?.remaining {
                Some(_) => "Open an edit that helps, but is no fix",
                None => "Open the fix",
            };
            Some(link(&plan, verb, &options))
        };
        let variants = check
            .plan
            .file
            .as_deref()
            .into_iter()
            .flat_map(|it| &it.variants);
        Menu {
            own: Selection::of(&check.plan),
            variants: variants
                .map(|it| (it.name.clone(), it.summary.clone().unwrap_or_default()))
                .collect(),
            fix: of_settings.or_else(of_jobs),
        }
    }

    /// A variant has no overrides: with `--fencing off`, the variant `fenced` would not be what its name says.
    pub(super) fn variant(&self, name: &str) -> Result<Selection, String> {
        match self.variants.iter().any(|it| it.0 == name) {
            true => Ok(Selection {
                variant: Some(name.to_owned()),
                name: format!("variant {name}"),
                ..Selection::default()
            }),
            false => Err(format!("The model has no variant \"{name}\".")),
        }
    }

    pub(super) fn fix(&self) -> Result<Selection, String> {
        let fix = self.fix.as_ref().map(|it| it.0.clone());
        fix.ok_or_else(|| format!("The check of {} has found no fix.", self.own.name))
    }

    /// The links on a `page` below `mount`. `first` belongs to the configuration of the command line.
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
        html += match first.own.overrides.is_empty() {
            true => "<p class=\"variants\">Variants: ",
            false => "<p class=\"variants\">Variants, without your settings: ",
        };
        for (name, summary) in &self.variants {
            let to = match first.own.is_variant(name) {
                true => Mount::default(),
                false => Mount::of_variant(name),
            };
            let (summary, is_current) = (markup(summary), self.own.is_variant(name));
            let attributes = format!("title=\"{summary}\" aria-current=\"{is_current}\"");
            html += &link(to, &attributes, &markup(name));
        }
        html + "</p>"
    }
}
