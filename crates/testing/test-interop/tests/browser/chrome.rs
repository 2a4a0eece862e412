//! Drives a headless Chromium with one tab.

use std::cell::RefCell;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tempfile::TempDir;

use super::devtools::DevTools;

/// A browser of its own, with a fresh profile. It is closed when this is dropped.
pub(crate) struct Chrome {
    process: Child,
    tools: RefCell<DevTools>,
    _profile: TempDir,
}

impl Chrome {
    /// Starts the browser.
    pub(crate) fn start() -> Chrome {
        let profile = tempfile::tempdir().unwrap();
        let mut process = Command::new(executable())
            .args([
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-dev-shm-usage",
                "--window-size=1280,900",
                "--remote-debugging-port=0",
            ])
            .arg(format!("--user-data-dir={}", profile.path().display()))
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let log_lines = BufReader::new(process.stderr.take().unwrap()).lines();
        let address = log_lines
            .map(Result::unwrap)
            .find_map(|line| Some(line.split_once("listening on ")?.1.to_string()));
        let tools = DevTools::connect(&address.expect("Chromium says where it listens"));
        Chrome {
            process,
            tools: RefCell::new(tools),
            _profile: profile,
        }
    }

    /// Loads the address and waits until the page has content.
    pub(crate) fn open(&self, address: &str) {
        self.visit(
            address,
            "document.querySelector('main') && !document.title.endsWith(': explore')",
        );
    }

    /// Loads the address and waits until the condition `shown` holds.
    pub(crate) fn visit(&self, address: &str, shown: &str) {
        // A change of the fragment alone would not reload the page.
        self.call("Page.navigate", json!({ "url": "about:blank" }));
        self.wait_for("location.href === 'about:blank'");
        self.call("Page.navigate", json!({ "url": address }));
        self.wait_for(&format!("document.readyState === 'complete' && ({shown})"));
    }

    /// The value of an expression of JavaScript as text.
    pub(crate) fn text(&self, expression: &str) -> String {
        let expression = format!("String({expression})");
        let response = self.call("Runtime.evaluate", json!({ "expression": expression }));
        let text = response["result"]["value"].as_str();
        text.unwrap_or_else(|| panic!("{response}")).to_string()
    }

    /// Whether an expression of JavaScript is true.
    pub(crate) fn holds(&self, condition: &str) -> bool {
        self.text(&format!("!!({condition})")) == "true"
    }

    /// Waits until the condition holds. It cannot be evaluated while the page reloads.
    pub(crate) fn wait_for(&self, condition: &str) {
        let begin = Instant::now();
        let holds = || {
            let expression = json!({ "expression": format!("!!({condition})") });
            let response = self
                .tools
                .borrow_mut()
                .try_call("Runtime.evaluate", expression);
            response.is_ok_and(|it| it["result"]["value"] == true)
        };
        while !holds() {
            let page = || self.text("document.body.innerText");
            let is_hung = begin.elapsed() > crate::process::WATCHDOG;
            assert!(!is_hung, "{condition}: {}", page());
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    /// Reloads the page, and waits until the condition `shown` holds.
    pub(crate) fn reload(&self, shown: &str) {
        self.text("window.isOld = true");
        self.call("Page.reload", json!({}));
        self.wait_for(&format!("!window.isOld && ({shown})"));
    }

    /// Presses a key. stateright's page reads the code of a letter, and not its name.
    pub(crate) fn press(&self, key: &str) {
        let code = match key.as_bytes() {
            [letter] => letter.to_ascii_uppercase(),
            _ => 0,
        };
        for kind in ["keyDown", "keyUp"] {
            let key = json!({ "type": kind, "key": key, "windowsVirtualKeyCode": code });
            self.call("Input.dispatchKeyEvent", key);
        }
    }

    /// Clicks the first element of a selector.
    pub(crate) fn click(&self, selector: &str) {
        self.text(&format!("document.querySelector('{selector}').click()"));
    }

    /// Whether the middle of an element is within the window, and within each box that scrolls around it.
    pub(crate) fn is_on_screen(&self, element: &str) -> bool {
        self.holds(&format!(
            "(it => {{ const box = it.getBoundingClientRect(), y = box.y + box.height / 2;\
             for (let around = it; around; around = around.parentElement) {{\
               const {{ top, bottom }} = around.getBoundingClientRect();\
               if (around.matches('.scrolls') && !(top < y && y < bottom)) return false;\
             }}\
             return it.checkVisibility() && y > 0 && y < innerHeight; }})({element})"
        ))
    }

    /// Clicks the middle of an element with the mouse, so it must be on the screen and uncovered.
    pub(crate) fn click_on(&self, element: &str) {
        assert!(self.is_on_screen(element), "{element}");
        let [x, y] = [("x", "width"), ("y", "height")].map(|(start, size)| {
            let middle =
                format!("(it => it.{start} + it.{size} / 2)({element}.getClientRects()[0])");
            self.text(&middle).parse::<f64>().unwrap()
        });
        for kind in ["mousePressed", "mouseReleased"] {
            let click = json!({ "type": kind, "x": x, "y": y, "button": "left", "clickCount": 1 });
            self.call("Input.dispatchMouseEvent", click);
        }
    }

    /// Clicks a link, and reads the file of this name that it saves.
    pub(crate) fn download(&self, element: &str, name: &str) -> String {
        let directory = tempfile::tempdir().unwrap();
        let behaviour = json!({ "behavior": "allow", "downloadPath": directory.path() });
        self.call("Page.setDownloadBehavior", behaviour);
        self.click_on(element);
        let (file, begin) = (directory.path().join(name), Instant::now());
        while !file.metadata().is_ok_and(|it| it.len() > 0) {
            assert!(begin.elapsed() < crate::process::WATCHDOG, "no {name}");
            std::thread::sleep(Duration::from_millis(20));
        }
        std::fs::read_to_string(file).unwrap()
    }

    /// Gives the page this size in pixels.
    pub(crate) fn resize(&self, width: u32, height: u32) {
        let size = json!({
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600,
        });
        self.call("Emulation.setDeviceMetricsOverride", size);
    }

    /// Emulates the colour scheme "dark" or "light".
    pub(crate) fn prefer(&self, scheme: &str) {
        let feature = json!({ "name": "prefers-color-scheme", "value": scheme });
        self.call(
            "Emulation.setEmulatedMedia",
            json!({ "features": [feature] }),
        );
    }

    /// Saves a screenshot if the environment variable `SCREENSHOTS` names a directory.
    pub(crate) fn picture(&self, name: &str) {
        let Some(directory) = std::env::var_os("SCREENSHOTS") else {
            return;
        };
        let picture = self.call("Page.captureScreenshot", json!({}));
        save_base64(
            &picture,
            &PathBuf::from(directory).join(format!("{name}.png")),
        );
    }

    /// Prints the page as a PDF, which is saved like a screenshot.
    pub(crate) fn print(&self, name: &str) {
        let printed = self.call("Page.printToPDF", json!({ "printBackground": false }));
        if let Some(directory) = std::env::var_os("SCREENSHOTS") {
            save_base64(
                &printed,
                &PathBuf::from(directory).join(format!("{name}.pdf")),
            );
        }
    }

    /// Emulates the media type "screen" or "print".
    pub(crate) fn show_as(&self, media: &str) {
        self.call("Emulation.setEmulatedMedia", json!({ "media": media }));
    }

    /// The page's console messages and exceptions so far.
    pub(crate) fn console_messages(&self) -> Vec<String> {
        self.text("0");
        self.tools.borrow().console_messages.clone()
    }

    fn call(&self, method: &str, parameters: Value) -> Value {
        self.tools.borrow_mut().call(method, parameters)
    }
}

/// Decodes the base64 data of a response into a file.
fn save_base64(response: &Value, file: &Path) {
    let mut decode = Command::new("base64")
        .arg("--decode")
        .stdin(Stdio::piped())
        .stdout(std::fs::File::create(file).unwrap())
        .spawn()
        .unwrap();
    let text = response["data"].as_str().unwrap();
    std::io::Write::write_all(&mut decode.stdin.take().unwrap(), text.as_bytes()).unwrap();
    assert!(decode.wait().unwrap().success());
}

impl Drop for Chrome {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// The path in `CHROME`, or a usual install location. Without a browser the tests fail rather than
/// skip.
fn executable() -> PathBuf {
    let usual = [
        "/usr/bin/chromium",
        "/usr/bin/chromium-browser",
        "/usr/bin/google-chrome",
    ];
    let mut usual = usual.into_iter().map(PathBuf::from);
    let asked = std::env::var_os("CHROME").map(PathBuf::from);
    asked
        .or_else(|| usual.find(|path| path.exists()))
        .expect("no Chromium: install it (apt-get install chromium) or set CHROME to its path")
}
