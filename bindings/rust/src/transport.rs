//! One HTTP exchange, by libcurl.

use crate::{Error, Result};
use curl::easy::{Easy, HttpVersion, List};
use std::cell::{Cell, RefCell};
use std::path::PathBuf;
use std::time::{Duration, Instant};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
const SILENCE_MAX: Duration = Duration::from_secs(45); // event streams send a comment every 15 s
const RESPONSE_MAX: usize = 256 << 20;

thread_local! {
    // A handle keeps its connections open between requests.
    static HANDLE: RefCell<Easy> = RefCell::new(Easy::new());
}

#[derive(Clone, Debug)]
pub(crate) enum Access {
    Socket(PathBuf),
    Pki(PathBuf),
}

pub(crate) struct Request<'a> {
    pub access: &'a Access,
    pub method: &'a str,
    pub url: String,
    pub headers: Vec<String>,
    pub body: &'a str,
    pub cancelled: &'a dyn Fn() -> bool,
}

impl Request<'_> {
    /// Returns the body. While it arrives, `consume` may remove parts from its front.
    pub fn send(&self, consume: impl FnMut(&mut Vec<u8>) -> Result<()>) -> Result<Vec<u8>> {
        HANDLE.with(|handle| {
            let handle = &mut handle.borrow_mut();
            self.configure(handle)?;
            self.perform(handle, consume)
        })
    }

    fn configure(&self, handle: &mut Easy) -> Result<()> {
        handle.reset();
        handle.url(&self.url)?;
        handle.noproxy("*")?;
        handle.path_as_is(true)?;
        handle.http_version(HttpVersion::V11)?;
        handle.connect_timeout(CONNECT_TIMEOUT)?;
        handle.progress(true)?;
        match self.access {
            Access::Socket(path) => handle.unix_socket_path(Some(path))?,
            Access::Pki(directory) => {
                handle.ssl_cert(directory.join("node.pem"))?;
                handle.ssl_key(directory.join("node.key"))?;
                handle.cainfo(directory.join("ca.pem"))?;
                // Otherwise libcurl trusts the system's CAs too. This is a file, so it lists none.
                handle.capath(directory.join("ca.pem"))?;
            }
        }
        if self.method != "GET" {
            handle.post_fields_copy(self.body.as_bytes())?;
            handle.custom_request(self.method)?;
            // On a reused connection libcurl retries by itself, still as the first attempt.
            handle.fresh_connect(true)?;
        }
        let mut headers = List::new();
        for header in &self.headers {
            if header.contains(char::is_control) {
                return Err(Error::Config(format!("{header:?} has a control character")));
            }
            headers.append(header)?;
        }
        Ok(handle.http_headers(headers)?)
    }

    fn perform(
        &self,
        handle: &mut Easy,
        mut consume: impl FnMut(&mut Vec<u8>) -> Result<()>,
    ) -> Result<Vec<u8>> {
        let (mut body, mut consumed, mut retry_after) = (Vec::new(), Ok(()), false);
        let heard = Cell::new(Instant::now());
        let mut transfer = handle.transfer();
        transfer.header_function(|line| {
            retry_after |= line.to_ascii_lowercase().starts_with(b"retry-after:");
            true
        })?;
        transfer.write_function(|data| {
            body.extend_from_slice(data);
            consumed = consume(&mut body);
            heard.set(Instant::now());
            let accepted = consumed.is_ok() && body.len() <= RESPONSE_MAX;
            Ok(if accepted { data.len() } else { 0 })
        })?;
        transfer.progress_function(|_, _, _, _| {
            !(self.cancelled)() && heard.get().elapsed() < SILENCE_MAX
        })?;
        let performed = transfer.perform();
        drop(transfer);
        consumed?;
        if let Err(mut error) = performed {
            if (self.cancelled)() {
                return Err(Error::Cancelled);
            }
            if error.is_aborted_by_callback() {
                error.set_extra(format!("{}: no data for {SILENCE_MAX:?}", self.url));
            }
            return Err(error.into());
        }
        match handle.response_code()? {
            200..=299 => Ok(body),
            status => Err(Error::from_response(status.into(), retry_after, &body)),
        }
    }
}
