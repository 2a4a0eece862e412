//! The Explorer's page, the page of a report, pictures and diagrams in a real browser. Set-up:
//! `apt-get install chromium npm`, `npm install mermaid`, the environment variable `MERMAID` set to the
//! path of its `dist/mermaid.min.js`, then `cargo test -p fencepost-test-interop -- --ignored`.

mod branches;
mod chrome;
mod devtools;
mod diagram;
mod fix;
mod geometry;
mod reload;
mod report;
mod stateright;
mod stepping;
mod variants;

use fencepost_loader::Fencing;
use fencepost_report::counterexample::address;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckSet, Property};

use crate::server::Server;
use chrome::Chrome;

/// The address of the counterexample of a property, and how many steps it has.
fn counterexample(server: &Server, fencing: Fencing, property: Property) -> (String, usize) {
    let outcome = crate::common::explore(&crate::common::study_guide(fencing));
    let found = &outcome.violations[&property.into()];
    (address::address(server.addr, found), found.choices.len())
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_counterexample_opens_at_its_violating_step() {
    let server = Server::start("study-guide");
    let chrome = Chrome::start();
    let (address, steps) = counterexample(&server, Fencing::Off, Property::StaleOverwrite);
    chrome.open(&address);
    chrome.wait_for("document.querySelector('#drawing svg')");

    // Exactly this path, its last step selected and marked.
    assert_eq!(
        chrome.text("document.querySelectorAll('#steps li:not(.start)').length"),
        steps.to_string()
    );
    let fragment = address.split_once("/#").unwrap().1;
    assert_eq!(chrome.text("location.hash"), format!("#{fragment}"));
    let last = "document.querySelector('#steps li:last-child')";
    assert_eq!(
        chrome.text(&format!("{last}.getAttribute('aria-current')")),
        "step"
    );
    assert_eq!(
        chrome.text(&format!("{last}.querySelector('a').getAttribute('href')")),
        format!("#{fragment}")
    );
    assert!(
        chrome
            .text(&format!("{last}.textContent"))
            .contains("violates stale-overwrite")
    );
    assert_eq!(
        chrome.text("document.querySelectorAll('#steps .violates').length"),
        "1",
        "the belief overlap before the overwrite is tolerated"
    );
    assert_eq!(
        chrome.text("document.querySelectorAll('#steps .note').length"),
        "2"
    );

    // The description of the final state and of the whole path.
    let summary = chrome.text("document.querySelector('#judgement').textContent");
    assert!(summary.contains("violates stale-overwrite"), "{summary}");
    assert!(
        summary.contains(Property::StaleOverwrite.violation()),
        "{summary}"
    );
    assert!(chrome.holds("document.querySelector('#state').textContent.length > 40"));
    assert!(chrome.is_on_screen("document.querySelector('.cause')"));
    let page = chrome.text("document.body.innerText").to_lowercase();
    assert!(!page.contains("safety holds"), "{page}");
    chrome.picture("counterexample");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn keys_move_along_the_path() {
    let server = Server::start("study-guide");
    let chrome = Chrome::start();
    let (address, steps) = counterexample(&server, Fencing::Off, Property::StaleOverwrite);
    chrome.open(&address);
    let at = |step: usize| {
        let selected = "[...document.querySelectorAll('#steps li')]\
                        .findIndex((step) => step.ariaCurrent === 'step')";
        chrome.wait_for(&format!("{selected} === {step}"));
    };
    at(steps);
    for (key, step) in [
        ("k", steps - 1),
        ("ArrowUp", steps - 2),
        ("j", steps - 1),
        ("Home", 0),
        ("ArrowDown", 1),
        ("End", steps),
    ] {
        chrome.press(key);
        at(step);
    }
    // The violation belongs to the last step alone.
    chrome.press("k");
    at(steps - 1);
    let summary = chrome.text("document.querySelector('#judgement').textContent");
    assert!(!summary.contains("stale-overwrite"), "{summary}");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_start_page_lists_verdicts_and_links_to_paths() {
    let server = Server::start("study-guide");
    let chrome = Chrome::start();
    chrome.open(&address::start(server.addr));
    let model = crate::common::study_guide(Fencing::Off);
    let outcome = crate::common::explore(&model);
    let rows = chrome.text("document.querySelector('#findings').innerText");
    for property in outcome.asked.iter() {
        assert!(rows.contains(property.id(&model.program).name()), "{rows}");
    }
    for verdict in ["never", "always", "violated", "tolerated"] {
        assert!(rows.contains(&format!("\t{verdict}")), "{rows}");
    }
    assert!(chrome.is_on_screen("document.querySelector('#result .closing')"));
    chrome.picture("start");

    chrome.click("#choices a");
    chrome.wait_for("location.hash === '#/steps/0/0'");
    chrome.wait_for("document.querySelectorAll('#steps li').length === 2");
    chrome.click("#findings .violated + a");
    chrome.wait_for("document.querySelector('tr[data-shown]')");
    assert!(chrome.holds("document.querySelector('#steps .violates')"));
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_loop_of_a_lasso_is_marked() {
    let server = Server::start("no-expiry");
    let chrome = Chrome::start();
    chrome.open(&address::start(server.addr));
    chrome.click("#findings a");
    chrome.wait_for("document.querySelectorAll('#steps .repeats').length > 0");
    assert!(chrome.holds("/[?]loop=[0-9]+$/.test(location.hash)"));
    let note = chrome.text("document.querySelector('#path-note').textContent");
    assert!(note.contains("can repeat forever"), "{note}");
    assert!(
        chrome
            .holds("document.querySelector('tr[data-shown] th').innerText.includes('stuck-lock')")
    );
    assert!(chrome.is_on_screen("document.querySelector('.cause')"));
    assert!(
        chrome
            .holds("document.querySelector('#judgement').innerText.includes('The same state as')")
    );
    chrome.picture("loop");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn an_invalid_address_shows_an_error() {
    let server = Server::start("study-guide");
    let chrome = Chrome::start();
    for (address, message) in [
        ("#/steps/0/0/99/1", "Step 2 asks for choice 99"),
        // The server has one internal choice more than the model. It is not a step.
        ("#/steps/0/3", "Step 1 asks for choice 3"),
        ("#/steps/0/x", "not of the form"),
        ("#/elsewhere", "not of the form"),
        ("#/steps/0/0?at=7", "not of the form"),
        ("#/steps/0/0?loop=0", "does not lead back"),
    ] {
        chrome.open(&(address::start(server.addr) + address));
        chrome.wait_for("!document.querySelector('#message').hidden");
        let shown = chrome.text("document.querySelector('#message').textContent");
        assert!(
            shown.contains("leads nowhere") && shown.contains(message),
            "{address}: {shown}"
        );
        assert!(
            !chrome.holds("document.querySelector('#here').checkVisibility()"),
            "{address}"
        );
    }
    chrome.open(&(address::start(server.addr) + "#/steps/0/0/99/1"));
    chrome.picture("wrong");
    chrome.click("#message a");
    chrome.wait_for("document.querySelector('#message').hidden && location.hash === '#/steps/0/0'");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_page_supports_small_screens_and_dark_mode() {
    let server = Server::start("study-guide");
    let chrome = Chrome::start();
    let (address, _) = counterexample(&server, Fencing::Off, Property::LostUpdate);
    for (name, width, height, scheme) in [
        ("desktop-light", 1280, 900, "light"),
        ("desktop-dark", 1280, 900, "dark"),
        ("phone-light", 390, 844, "light"),
        ("phone-dark", 390, 844, "dark"),
        ("narrow", 320, 600, "light"),
    ] {
        chrome.resize(width, height);
        chrome.prefer(scheme);
        for address in [&address::start(server.addr), &address] {
            chrome.open(address);
            chrome.wait_for("document.querySelector('#drawing svg')");
            let overflows = "document.documentElement.scrollWidth > innerWidth";
            assert!(!chrome.holds(overflows), "{name} {address}");
        }
        let background = chrome.text("getComputedStyle(document.body).backgroundColor");
        let is_dark = background != "rgb(255, 255, 255)";
        assert_eq!(is_dark, scheme == "dark", "{name}: {background}");
        chrome.picture(name);
    }
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}

/// The address of an arbitrary path of `steps` steps.
fn long_path_address(server: &Server, steps: usize) -> String {
    let program = crate::common::study_guide(Fencing::Off).program;
    let model = Product::new(&program, CheckSet::EMPTY);
    let mut node = model.initial();
    let mut address = address::start(server.addr) + "#/steps/0";
    for step in 0..steps {
        let events = model.events(&node);
        let choice = step * 7 % 11 % events.len();
        address += &format!("/{choice}");
        node = model.step(&node, &events[choice]).unwrap();
    }
    address
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_long_path_opens_and_can_be_navigated() {
    let server = Server::start("study-guide");
    let chrome = Chrome::start();
    for steps in [20, 60, 200] {
        chrome.open(&long_path_address(&server, steps));
        let listed = "document.querySelectorAll('#steps li:not(.start)').length";
        chrome.wait_for(&format!("{listed} === {steps}"));
        chrome.press("k");
        chrome.wait_for(&format!("location.hash.endsWith('?at={}')", steps - 1));
    }
    chrome.picture("long");
    assert_eq!(chrome.console_messages(), Vec::<String>::new());
}
