//! Open pages follow the saves of a model.

use super::chrome::Chrome;
use crate::saves::{LOCK_CODE, project, save, unsafe_lock_code, with_code_file};
use crate::server::{Server, command};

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
