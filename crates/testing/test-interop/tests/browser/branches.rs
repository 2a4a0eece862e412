//! On both pages of the Explorer, a user can branch off from a counterexample and then return to it.

use super::chrome::Chrome;
use crate::process::command;
use crate::server::Server;

const IS_LOADED: &str =
    "document.querySelector('#loading:empty') && document.querySelector('[data-counterexample]')";
const RETURN: &str =
    "[...document.querySelectorAll('a.return')].find(link => link.checkVisibility())";
const WITHDRAWAL: &str = "on message: lock user; read balance; call pay; write balance; unlock";

fn explore(arguments: &[&str]) -> Server {
    let all = [
        &["explore", "--verbose", "--addr", "127.0.0.1:0"],
        arguments,
    ]
    .concat();
    Server::launch(command(&all))
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn the_link_back_leads_to_the_counterexample_that_was_left() {
    let chrome = Chrome::start();
    for (arguments, properties) in [
        (
            ["--fencing", "off"],
            ["lost-update", "stale-overwrite", "belief-overlap"],
        ),
        (
            ["--job", WITHDRAWAL],
            ["lost-update", "duplicate-effect", "stale-decision"],
        ),
    ] {
        let server = explore(&arguments);
        for (page, choice) in [
            (
                "/stateright/",
                ".main-flex-left > ul:last-child li:not(.on-path) a",
            ),
            ("/", "#choices li:not(:has(.mark:not(.fault))) a"),
        ] {
            for property in properties {
                chrome.visit(
                    &format!("http://{}{page}path/{property}", server.addr),
                    IS_LOADED,
                );
                assert!(!chrome.holds(RETURN), "{page} {property}");
                let address = chrome.text("location.hash");
                chrome.press("k");
                chrome.wait_for("!document.querySelector('#forth').disabled");
                chrome.click(choice);
                chrome.wait_for(RETURN);
                chrome.reload(RETURN);
                chrome.picture("branch");
                chrome.click_on(RETURN);
                chrome.wait_for(&format!("!{RETURN}"));
                assert_eq!(chrome.text("location.hash"), address);
            }
        }
    }
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn buttons_step_through_a_job_whose_line_is_shown() {
    let (server, chrome) = (explore(&["--job", WITHDRAWAL]), Chrome::start());
    for (width, height) in [(1366, 768), (390, 844)] {
        chrome.resize(width, height);
        let link = format!("http://{}/stateright/path/lost-update", server.addr);
        chrome.visit(&link, IS_LOADED);
        assert!(
            chrome
                .text("document.querySelector('.answer').innerText")
                .contains(WITHDRAWAL)
        );
        assert!(chrome.holds("document.querySelector('#forth').disabled"));
        let last = chrome.text("app.selectedStep().path");
        for (button, path) in [("back", last.rsplit_once('/').unwrap().0), ("forth", &last)] {
            let button = format!("document.querySelector('#{button}')");
            chrome.wait_for(&format!("!{button}.disabled"));
            chrome.click_on(&button);
            chrome.wait_for(&format!("app.selectedStep().path === '{path}'"));
        }
        chrome.picture(&format!("buttons-{width}"));
        assert!(!chrome.holds("document.documentElement.scrollWidth > innerWidth"));
    }
    chrome.resize(1366, 768);
    let buttons = chrome.text("document.querySelector('#stepper').innerText.split(/\\s+/)");
    assert_eq!(buttons, "Back,k,Forward,j");

    chrome.visit(
        &format!("http://{}/path/lost-update", server.addr),
        IS_LOADED,
    );
    let page = chrome.text("document.body.innerText");
    assert!(
        page.contains(WITHDRAWAL) && !page.contains("tick"),
        "{page}"
    );
}
