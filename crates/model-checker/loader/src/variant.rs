//! Reads `[[variant]]`: named sets of overrides with expected verdicts.
//!
//! An *override* replaces one value of the model file. A *verdict* is the result of checking one property, such as *proved*.
//! An *omission* is an error that lets the model be searched, but keeps its check from passing.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node};
use fencepost_document::wording::quoted;
use fencepost_document::{Errors, SpecError};
use fencepost_language::settings::{Override, client};
use fencepost_semantics::property::PropertyId;

use super::expectation::{self, Bounds, Expectation};
use super::model::Model;
use super::properties::Properties;
use super::settings::VARIANT_LAYER;
use super::storage::option_order::in_applied_order;
use super::variant_kind::VariantKind;
use super::{form, jobs, keys, short};

const MAX_NAME_LEN: usize = 60;

/// A named variant of a model.
#[derive(Clone, Debug)]
pub struct Variant {
    /// The name of the variant, which is unique in the file.
    pub name: String,
    /// What is different, in one line.
    pub summary: Option<String>,
    /// How it relates to the real system, if the file says. It has no effect on verdicts.
    pub kind: Option<VariantKind>,
    /// Every entry of the `expect` table.
    pub expectations: BTreeMap<PropertyId, Expectation>,
    /// An error for each expectation that no search of this variant can meet. Only a check of the expectations reports them.
    pub impossible_expectations: Vec<SpecError>,
    /// The 1-based line of its declaration.
    pub line: usize,
    /// The column of its first character in that line, from 1.
    pub column: usize,
    pub(super) settings: Vec<Entry>,
    /// The variant's model, cached when the variant is validated or first used. `None` if the model has errors.
    pub(super) model: OnceLock<Option<Model>>,
    /// An omission for each fault that the variant sets without effect, cached on first use.
    pub(super) overruled: OnceLock<Vec<SpecError>>,
}

impl Variant {
    pub(super) fn apply(&self, root: &mut Node) -> Result<(), SpecError> {
        let mut settings = self.settings.iter();
        settings.try_for_each(|entry| form::apply(root, entry, VARIANT_LAYER))
    }

    /// Reads the `expect` table. `subject` has the properties that apply to the variant and the bounds that qualify its proofs. It
    /// is `None` if the variant has errors or is not validated.
    fn read_expectations(
        &mut self,
        expect: Option<&Field<'_>>,
        root: &Node,
        subject: Option<(&dyn Properties, Bounds<'_>)>,
        errors: &mut Errors,
    ) {
        let Some(expect) = expect else {
            return;
        };
        let (model, bounds) = subject.unzip();
        let bounds = bounds.unwrap_or(Bounds {
            known: &[],
            complete: false,
        });
        let impossible = &mut self.impossible_expectations;
        self.expectations = expectation::read(expect, root, model, &bounds, errors, impossible);
    }
}

/// Whether the models of a file are built when it is read, to find their errors.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Validation {
    Complete,
    /// The models are built as for `Complete`, and an incomplete model (an omission) is an error too. For a file that is being
    /// edited.
    Strict,
    /// The models are not built. For a file that is known to be valid.
    Skipped,
}

/// Reads all variants and validates each by building its model. Removes them from the document, which is copied for
/// each model.
pub(super) fn take_all(
    root: &mut Node,
    validation: Validation,
    model: &dyn Fn(&Node) -> Result<Model, Vec<SpecError>>,
    errors: &mut Errors,
) -> Vec<Variant> {
    let entry = root.table_mut().and_then(|table| {
        let position = table.entries.iter().position(|it| it.key == "variant")?;
        Some(table.entries.remove(position))
    });
    let Some(entry) = entry else {
        return Vec::new();
    };
    let field = Field {
        path: "variant".into(),
        node: &entry.node,
    };
    let nodes = errors.take(client::tables(&field, "variant"));
    let mut variants: Vec<Variant> = Vec::new();
    for node in nodes.unwrap_or_default() {
        let Some((variant, name)) = read(node, root, validation, model, errors) else {
            continue;
        };
        if variants.iter().any(|other| other.name == variant.name) {
            let title = format!("two variants have the name {}", quoted(&variant.name));
            errors.push(SpecError::at(
                &name.place,
                title,
                "already used by another variant",
            ));
        }
        variants.push(variant);
    }
    variants
}

/// Reads one `[[variant]]` table. Returns the variant and the TOML node of its name.
fn read<'a>(
    node: &'a Node,
    root: &Node,
    validation: Validation,
    model: &dyn Fn(&Node) -> Result<Model, Vec<SpecError>>,
    errors: &mut Errors,
) -> Option<(Variant, &'a Node)> {
    let fields = errors.fields("variant", "", node, keys::VARIANT)?;
    let field = errors.take(fields.required("name"))?;
    let name = errors.take(variant_name(&field, short::is_long(root)))?;
    let fields = fields.renamed(format!("variant.{name}"));
    let (line, column) = node.place.line_and_column();
    let mut variant = Variant {
        name,
        summary: None,
        kind: None,
        expectations: BTreeMap::new(),
        impossible_expectations: Vec::new(),
        line,
        column,
        settings: Vec::new(),
        model: OnceLock::new(),
        overruled: OnceLock::new(),
    };
    if let Some(summary) = fields.optional("summary") {
        variant.summary = errors.take(summary.text()).map(ToString::to_string);
    }
    if let Some(field) = fields.optional("kind") {
        variant.kind = errors.take(field.choice(&VariantKind::ALL.map(|kind| (kind.word(), kind))));
    }
    // Whether the variant's settings could be read.
    let mut is_known = true;
    if let Some(set) = fields.optional("set") {
        let settings = errors.take(fencepost_language::settings::overrides::settings(&set));
        is_known = settings.is_some();
        let options = Vec::from_iter(settings.iter().flatten().map(Override::of_entry));
        let options = in_applied_order(options).into_iter();
        variant.settings = options.map(|option| option.entry().clone()).collect();
    }
    let expect = fields.optional("expect");
    // Only its model knows the kind of a user's property, and so the verdicts that can be expected.
    if validation == Validation::Skipped && root.entry("property").is_none() {
        variant.read_expectations(expect.as_ref(), root, None, errors);
        return Some((variant, field.node));
    }
    let mut changed = root.clone();
    let is_applied = errors.take(variant.apply(&mut changed)).is_some() && is_known;
    // Expectations cannot be validated if the overrides failed to apply.
    if jobs::is_form(root) {
        let found =
            validated_jobs(&changed, validation).map_err(|failures| errors.extend(failures));
        let design = found.ok().filter(|_| is_applied).map(|jobs| jobs.design);
        let known = Vec::from_iter(
            design
                .iter()
                .filter_map(|design| Some(design.bound()?.to_owned())),
        );
        let subject = (design.as_ref()).map(|design| {
            (
                design as &dyn Properties,
                Bounds {
                    known: &known,
                    complete: false,
                },
            )
        });
        variant.read_expectations(expect.as_ref(), &changed, subject, errors);
    } else {
        let found = model(&changed).map_err(|failures| errors.extend(failures));
        let found = found.ok().filter(|_| is_applied);
        // `known` has the bounds that are known before a search. Only in the short form can the search not add further bounds.
        let (known, complete) = (
            found.as_ref().map_or_else(Vec::new, Model::bounds),
            !short::is_long(&changed),
        );
        let subject = (found.as_ref()).map(|model| {
            (
                model as &dyn Properties,
                Bounds {
                    known: &known,
                    complete,
                },
            )
        });
        variant.read_expectations(expect.as_ref(), &changed, subject, errors);
        variant.model = found.into();
    }
    if validation == Validation::Strict {
        errors.extend(variant.impossible_expectations.clone());
    }
    Some((variant, field.node))
}

fn variant_name(field: &Field<'_>, is_long: bool) -> Result<String, SpecError> {
    if !is_long {
        return field.kebab_case().map(ToString::to_string);
    }
    let name = field.text()?;
    let fits = name.trim() == name
        && name.chars().count() <= MAX_NAME_LEN
        && !name.contains(char::is_control);
    if fits {
        Ok(name.to_string())
    } else {
        Err(field.must_be(&format!("one line of at most {MAX_NAME_LEN} characters")))
    }
}

/// Reads a file of jobs. In a file that is being edited, an omission is an error.
pub(crate) fn validated_jobs(
    root: &Node,
    validation: Validation,
) -> Result<jobs::JobSet, Vec<SpecError>> {
    match crate::job_set::read(root)? {
        jobs if validation == Validation::Strict && !jobs.omissions.is_empty() => {
            Err(jobs.omissions)
        }
        jobs => Ok(jobs),
    }
}
