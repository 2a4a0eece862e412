//! Empties a ZooKeeper between two runs, which is far faster than starting another JVM.
//!
//! That takes three requests of fixed layout. The client crates are asynchronous, and keep a session alive in real time.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::time::Duration;

const DELETE: i32 = 2;
const GET_CHILDREN: i32 = 8;
const CLOSE_SESSION: i32 = -11;
const ANY_VERSION: i32 = -1;
/// A reply starts with a request id, a transaction id and an error code.
const REPLY_HEADER: usize = 16;

struct Session(TcpStream);

pub(super) fn delete_all(port: u16) -> io::Result<()> {
    let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(Duration::from_secs(60)))?;
    let mut session = Session(stream);
    // Version, last transaction, timeout and session are zero; then a password of zeros.
    session.exchange(&[&[0; 24][..], &sized(&[0; 16])].concat())?;
    session.delete_children(b"")?;
    session.request(CLOSE_SESSION, &[]).map(drop)
}

fn sized(bytes: &[u8]) -> Vec<u8> {
    let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
    [&length.to_be_bytes(), bytes].concat()
}

fn read_sized(source: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    source.read_exact(&mut length)?;
    let mut bytes = vec![0; u32::from_be_bytes(length) as usize];
    source.read_exact(&mut bytes)?;
    Ok(bytes)
}

impl Session {
    fn exchange(&mut self, message: &[u8]) -> io::Result<Vec<u8>> {
        self.0.write_all(&sized(message))?;
        read_sized(&mut self.0)
    }

    /// The body of the reply, which is empty after an error.
    fn request(&mut self, operation: i32, body: &[u8]) -> io::Result<Vec<u8>> {
        let reply =
            self.exchange(&[&1_i32.to_be_bytes(), &operation.to_be_bytes(), body].concat())?;
        Ok(reply.get(REPLY_HEADER..).unwrap_or_default().to_vec())
    }

    fn delete_children(&mut self, parent: &[u8]) -> io::Result<()> {
        let path = if parent.is_empty() { b"/" } else { parent };
        let reply = self.request(GET_CHILDREN, &[sized(path), vec![0]].concat())?;
        let mut names = reply.get(4..).unwrap_or_default();
        while !names.is_empty() {
            let child = [parent, b"/", &read_sized(&mut names)?].concat();
            if child != b"/zookeeper" {
                self.delete_children(&child)?;
                self.request(
                    DELETE,
                    &[&sized(&child)[..], &ANY_VERSION.to_be_bytes()].concat(),
                )?;
            }
        }
        Ok(())
    }
}
