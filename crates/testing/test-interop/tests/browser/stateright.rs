//! stateright's own page in Chromium.

use std::sync::atomic::AtomicBool;

use fencepost_explore::{Server, Stateright};
use fencepost_report::counterexample::address::stateright_address;
use fencepost_semantics::property::Property;

use super::chrome::Chrome;
use crate::runs::hostile;
use crate::server::browse;

const DRAWING: &str = "document.querySelector('.main-flex-right svg')";
const SELECTED: &str = "document.querySelector('.is-selected-state').textContent";

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_printed_link_steps_to_the_violation() {
    let (_server, link) = browse("--fencing off");
    let chrome = Chrome::start();
    chrome.visit(&link, DRAWING);
    assert_eq!(chrome.text("document.title"), "Stateright Explorer");
    assert!(chrome.holds(&format!("{DRAWING}.getBoundingClientRect().top < 400")));
    chrome.picture("stateright-counterexample");

    // Start over, and take each action of the link from "Next Action Choices".
    let indices: Vec<_> = link.split_once("#/steps/").unwrap().1.split('/').collect();
    chrome.click(".path-list a");
    chrome.wait_for(&format!("{SELECTED} === 'Pre-init'"));
    for taken in 1..=indices.len() {
        assert!(!chrome.text(SELECTED).contains("stale-overwrite"));
        let path = indices[..taken].join("/");
        chrome.wait_for("document.querySelector('.on-path')");
        chrome.click(".on-path a");
        chrome.wait_for(&format!("app.selectedStep().path === '/{path}'"));
    }
    assert!(chrome.text(SELECTED).contains("[violates stale-overwrite]"));

    chrome.wait_for(
        "document.body.innerText.includes('Counterexample found: Always no-stale-overwrite')",
    );
    chrome.picture("stateright-completed");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_two_pages_link_to_the_same_step_of_a_lasso() {
    let (_server, link) = browse("no-expiry --variant unfenced --property stuck-lock");
    let chrome = Chrome::start();
    chrome.visit(&link, DRAWING);
    chrome.picture("stateright-lasso");
    let path = chrome.text("app.selectedStep().path");

    let timeline = chrome.text("document.querySelector('.main-flex-right .timeline').href");
    chrome.visit(&timeline, "document.querySelector('#steps .repeats')");
    chrome.press("k");
    chrome.wait_for("!document.querySelector('#forth').disabled");
    chrome.picture("stateright-timeline");

    chrome.visit(
        &chrome.text("document.querySelector('#stateright').href"),
        DRAWING,
    );
    assert_eq!(chrome.text("app.farthestStep().path"), path);
    assert_eq!(
        chrome.text("app.selectedStep().path"),
        path.rsplit_once('/').unwrap().0
    );
}

/// Uses the library, which accepts names that a model file would reject.
#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn markup_in_a_model_stays_text() {
    let run = hostile();
    let stateright = Stateright::serve(&run).unwrap();
    let server = Server::listen(&"127.0.0.1:0".parse().unwrap()).unwrap();
    let link = stateright_address(
        server.addr(),
        &run.searches[0].found.violations[&Property::LostUpdate.into()],
    );
    std::thread::spawn(move || {
        server.serve(
            &fencepost_explore::Reloadable::new(stateright),
            &AtomicBool::new(false),
        )
    });

    let chrome = Chrome::start();
    chrome.visit(&link, DRAWING);
    assert_eq!(chrome.text("typeof hacked"), "undefined");
    assert!(!chrome.holds("document.querySelector('main img, main script, [onmouseover]')"));
    for part in [".path-list", ".diagram", ".cause", ".font-small"] {
        let text = chrome.text(&format!("document.querySelector('{part}').textContent"));
        assert!(text.contains("</script><script>"), "{part}: {text}");
    }
}
