//! An incomplete model is reported as the user's mistake, and never as an internal error.

use fencepost_catalogue as catalogue;
use fencepost_loader::{ModelFile, template};

use crate::common::effort::scale;
use crate::process::{check_text, outcome};

/// A service that loops over the clients.
const SERVICE: &str = "name = 'm'
[service.lock]
code = '''
state
  waiting: yes/no per client
operation release
  for each c in client
    if waiting[c]
      waiting[c] = no
'''
";

/// The text without each of its lines in turn. Deleting a blank line or a comment changes nothing, so those lines stay.
fn without_each_line(text: &str) -> impl Iterator<Item = String> {
    let lines = Vec::from_iter(text.split_inclusive('\n'));
    (0..lines.len()).filter_map(move |deleted| {
        let line = lines[deleted].trim();
        let has_content = !line.is_empty() && !line.starts_with('#');
        has_content.then(|| lines[..deleted].concat() + &lines[deleted + 1..].concat())
    })
}

#[test]
fn a_client_without_code_is_no_internal_error() {
    for (client, expected) in [
        ("[client.worker]\ncopies = 2", "has no `code`"),
        ("[client.worker]\nfile = 'misspelt.lock'", "misspelt.lock"),
        (
            "[client.worker]\ncopies = 0\ncode = 'lock.release'",
            "copies",
        ),
        ("", "client"),
    ] {
        let (code, printed) = outcome(&check_text(&format!("{SERVICE}{client}"), &[]));
        assert_eq!(code, 2, "{printed}");
        assert!(printed.contains(expected), "{printed}");
        assert!(!printed.contains("internal error"), "{printed}");
    }
}

#[test]
fn a_block_may_consist_of_a_branch_for_another_storage() {
    let branch = "if storage is sql\n    wait 1";
    let lease = catalogue::text("lease").unwrap();
    for code in [
        format!("procedure rest\n  {branch}\nprocedure compute\n  rest\n"),
        format!(
            "procedure compute\n  repeat 2\n    {}\n",
            branch.replace('\n', "\n  ")
        ),
    ] {
        let text = lease.replace("procedure compute\n", &code);
        assert_ne!(text, lease);
        let model = ModelFile::parse("m.toml", &text).and_then(|file| file.model(None, &[]));
        assert!(model.is_ok(), "{}", model.unwrap_err()[0]);
    }
}

#[test]
#[ignore = "slow"]
fn the_template_without_any_one_line_has_no_internal_error() {
    let mut rejected = 0;
    for text in without_each_line(&template::text("my-lock")) {
        let (code, printed) = outcome(&check_text(&text, &["--max-states", "2000"]));
        assert!(
            code <= 3 && !printed.contains("internal error"),
            "{printed}"
        );
        rejected += usize::from(code == 2);
    }
    assert!(rejected >= 20, "{rejected}");
}

/// Users copy the models of the catalogue as templates too. The variants would only repeat each error.
#[test]
#[ignore = "slow"]
fn a_catalogue_model_without_any_one_line_has_no_internal_error() {
    let models = catalogue::entries().iter();
    let without_variants = models.filter_map(|(_, text)| text.split("\n[[variant]]").next());
    let mut rejected = 0;
    for text in without_variants
        .flat_map(without_each_line)
        .step_by(scale(7, 1))
    {
        let model = ModelFile::parse("m.toml", &text).and_then(|file| file.model(None, &[]));
        let errors = model.err().unwrap_or_default();
        for error in &errors {
            assert!(!error.to_string().contains("internal error"), "{error}");
        }
        rejected += usize::from(!errors.is_empty());
    }
    assert!(rejected >= 100, "{rejected}");
}
