//! Open pages follow the saves of a model, and the results of its check.

use super::chrome::Chrome;
use crate::saves::{LOCK_CODE, project, save, unsafe_lock_code, with_code_file};
use crate::server::{Server, command};
use crate::staged::Staged;

const BANNER: &str = "document.querySelector('#reload')";

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn an_open_counterexample_follows_the_saves() {
    let chrome = Chrome::start();
    for (page, name) in [("/", "timeline"), ("/stateright/", "stateright")] {
        let here = project();
        save(&here, "code/service.lock", &unsafe_lock_code());
        let mut command = command("model.toml", "127.0.0.1:0");
        command.current_dir(&here);
        let server = Server::launch(command);
        let link = format!("http://{}{page}path/belief-overlap", server.addr);
        let violation = "document.body?.innerText.includes('violates belief-overlap')";
        chrome.visit(&link, violation);
        let path = chrome.text("location.hash");

        save(&here, "model.toml", "name = <b>");
        chrome.wait_for(&format!("{BANNER}?.innerText.includes('name = <b>')"));
        assert!(chrome.holds(&format!("{BANNER}.checkVisibility() && {violation}")));
        assert_eq!(chrome.text("location.hash"), path);
        chrome.picture(&format!("reload-{name}"));

        // Another step makes the counterexample longer.
        let longer = with_code_file("first").replace("first: want", "before: wait 1\nfirst: want");
        save(&here, "model.toml", &longer);
        chrome.wait_for(&format!("{BANNER}?.hidden && {violation}"));
        assert!(chrome.text("location.hash").len() > path.len());

        save(&here, "code/service.lock", LOCK_CODE);
        chrome.wait_for(&format!(
            "location.hash === '#/steps/0' && {BANNER}?.hidden && !{violation}"
        ));
    }
}

#[test]
#[ignore = "needs Chromium: apt-get install chromium"]
fn an_open_page_follows_the_check_from_its_preview_to_its_advice() {
    let chrome = Chrome::start();
    let shows = |text: &str| format!("document.body?.innerText.includes('{text}')");
    for page in ["/", "/stateright/"] {
        let mut staged = Staged::start();
        let link = format!("http://{}{page}#/steps/0", staged.addr);
        chrome.visit(&link, &shows("Checking lease"));

        staged.show_next();
        chrome.wait_for(&format!("{} && {BANNER}", shows("This preview")));
        assert_eq!(chrome.text("location.pathname"), format!("/preview{page}"));
        chrome.click("a.bug");
        let violation = shows("violates lost-update");
        chrome.wait_for(&violation);
        chrome.picture("preview");

        staged.show_next();
        chrome.wait_for(&format!("{} && {violation}", shows("still searching")));
        assert_eq!(chrome.text("location.pathname"), page);
        let path = chrome.text("location.hash");

        staged.show_next();
        chrome.wait_for(&format!("{} && {violation}", shows("Open the fix")));
        assert_eq!(chrome.text("location.hash"), path);
    }
}
