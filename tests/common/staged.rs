//! Serves the results of a check one by one, so that a test decides when the next result arrives.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_check::{Options, preview};
use fencepost_explore::{Pending, Reloadable, Server, Stateright};
use fencepost_loader::Override;
use fencepost_pipeline::Stage;
use fencepost_report::Results;

use crate::runs::session;

/// A server of `lease --storage sql`, which fails and has a fix. It starts without any result.
pub(crate) struct Staged {
    pub(crate) addr: SocketAddr,
    model: Reloadable,
    results: std::vec::IntoIter<Stateright>,
    stop: Arc<AtomicBool>,
}

impl Staged {
    pub(crate) fn start() -> Staged {
        let server = Server::listen(&"127.0.0.1:0".parse().unwrap()).unwrap();
        let checker = Arc::new(|_: &_| Err("the fix has been asked for".to_owned()));
        let staged = Staged {
            addr: server.addr(),
            model: Reloadable::checking("lease".to_owned(), Arc::default(), checker),
            results: results().into_iter(),
            stop: Arc::default(),
        };
        let (model, stop) = (staged.model.clone(), Arc::clone(&staged.stop));
        std::thread::spawn(move || server.serve(&model, &stop));
        staged
    }

    /// Serves the preview, then the verdicts, and then the complete result.
    pub(crate) fn show_next(&mut self) {
        self.model.show(self.results.next().unwrap());
    }
}

impl Drop for Staged {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
    }
}

fn results() -> Vec<Stateright> {
    let file = fencepost_catalogue::get("lease").unwrap();
    let options = Options {
        set: vec![Override::parse("resource.storage=sql").unwrap()],
        ..Options::default()
    };
    let served = |check: &_, pending| Stateright::serve(check).unwrap().with_pending(pending);
    let first = preview(&options.plan(&[&file]).unwrap().all[0], &mut session());
    let mut all = vec![served(&first.unwrap().into(), Some(Pending::Verdicts))];
    let show = |stage, results: Results<'_>| {
        let pending = (stage == Stage::Verdicts).then_some(Pending::Advice);
        all.push(served(&results.models[0], pending));
        Ok(())
    };
    fencepost_pipeline::check::<()>(&[&file], &options, |_| Ok(session()), show).unwrap();
    all
}
