//! From the entry page of stateright's Explorer to a counterexample, its fix and its code, with the mouse alone.

use super::chrome::Chrome;
use crate::server::{Server, command};

const SELECTED: &str = "document.querySelector('.is-selected-state').textContent";

/// Opens the Explorer without a fragment, and clicks on the verdict of a property.
fn open_counterexample(arguments: &[&str], property: &str) -> (Server, Chrome) {
    let mut command = command(arguments[0], "127.0.0.1:0");
    command.args(&arguments[1..]);
    let (server, chrome) = (Server::launch(command), Chrome::start());
    chrome.resize(1440, 900);
    chrome.visit(
        &format!("http://{}/stateright/", server.addr),
        "document.querySelector('.entry')",
    );
    assert!(text(&chrome, ".entry h2").starts_with(arguments[0]));
    chrome.picture(&format!("entry-{}", arguments[0]));
    chrome.click_on(&format!(
        "[...document.querySelectorAll('.entry tr')]\
         .find(row => row.cells[0].textContent === '{property}').querySelector('a')"
    ));
    chrome.wait_for("document.querySelector('.own [data-current]')");
    assert!(text(&chrome, ".cause").starts_with(&format!("{property}: violated")));
    (server, chrome)
}

fn select(selector: &str) -> String {
    format!("document.querySelector('{selector}')")
}

fn text(chrome: &Chrome, selector: &str) -> String {
    chrome.text(&format!("{}.innerText", select(selector)))
}

/// Both drawings, the difference and the next actions are on the first screen. Returns the sentence and the verdict.
fn difference(chrome: &Chrome, name: &str) -> String {
    chrome.picture(&format!("fix-{name}"));
    for part in [
        ".own .lanes",
        ".compared .lanes",
        ".own .pointer",
        ".difference",
        ".main-flex-left > ul:last-child",
    ] {
        assert!(chrome.is_on_screen(&select(part)), "{part}");
    }
    let difference = text(chrome, ".difference");
    assert!(
        difference.contains("proves stale-overwrite"),
        "{difference}"
    );
    chrome.click_on(&select("label[for$=source]"));
    assert!(chrome.is_on_screen(&select(".code [data-current]")));
    chrome.picture(&format!("code-{name}"));
    difference
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_default_model_shows_the_refused_write() {
    let arguments = ["study-guide", "--fencing", "off"];
    let (_server, chrome) = open_counterexample(&arguments, "stale-overwrite");
    chrome.wait_for("document.body.innerText.includes('Safety holds: Always grant-overlap')");
    assert!(chrome.is_on_screen(&select(".compared .pointer")));
    // Fencing leaves two holders, and the second drawing must not hide that.
    let fixed = chrome.text(&format!("{}.textContent", select(".compared svg")));
    assert!(fixed.contains("violates belief-overlap") && !fixed.contains("violates stale"));
    let difference = difference(&chrome, "default");
    assert!(
        difference.contains("token 1") && difference.contains("refused"),
        "{difference}"
    );

    // The first mark is A's request for the lock. The whole path stays drawn, so a later row leads forward again.
    let first = "[...document.querySelectorAll('.marked b')].find(it => it.innerText === '1')";
    chrome.text(&format!("{first}.scrollIntoView({{ block: 'center' }})"));
    chrome.click_on(first);
    chrome.wait_for(&format!("{SELECTED}.includes('A acquires')"));
    chrome.wait_for(&select(".own [data-current][data-step=\"1\"]"));
    chrome.click_on(&select(".own [data-step=\"5\"]"));
    chrome.wait_for(&format!("{SELECTED} === '[tick 2] A pauses'"));
    assert!(chrome.is_on_screen(&select(".code")), "the tab stays");

    let saved = chrome.download(&select(".own .save"), "stale-overwrite.svg");
    assert!(
        saved.starts_with("<svg xmlns=") && saved.contains("violates stale-overwrite"),
        "{saved}"
    );
    chrome.click_on(&select(".links a"));
    chrome.wait_for(&select(".entry"));
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_variant_of_redlock_shows_what_its_fix_prevents() {
    let arguments = ["redlock", "--variant", "forgetful-restart"];
    let (_server, chrome) = open_counterexample(&arguments, "stale-overwrite");
    assert!(text(&chrome, "label[for$=compared]").contains("silent-restart=true"));
    difference(&chrome, "redlock");
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_timed_model_shows_its_fix_and_the_timer_that_decides() {
    let arguments = ["etcd-mutex", "--variant", "defaults"];
    let (_server, chrome) = open_counterexample(&arguments, "stale-overwrite");
    let drawing = chrome.text(&format!("{}.textContent", select(".own svg")));
    assert!(drawing.contains("62"), "{drawing}");
    assert!(difference(&chrome, "timed").contains("refused"));
    assert!(text(&chrome, ".main-flex-left").contains("Searching"));
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn a_liveness_loop_opens_from_the_entry_page() {
    let (_server, chrome) = open_counterexample(&["no-expiry"], "stuck-lock");
    chrome.picture("fix-loop");
    let drawing = chrome.text(&format!("{}.textContent", select(".own svg")));
    assert!(drawing.contains("repeats"), "{drawing}");
    assert!(text(&chrome, ".font-small").contains("forever"));
}
