use crate::transport::{Access, Request};
use crate::{Error, Result};
use serde::{de::DeserializeOwned, Serialize};
use serde_json::Value;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::Arc;
use std::time::{Duration, Instant};

const PAUSE_STEP: Duration = Duration::from_millis(50);
const PAUSE_MAX: Duration = Duration::from_secs(2);

/// Ends calls from another thread, within about a second. It cancels no migration or plan.
#[derive(Clone, Debug, Default)]
pub struct CancelToken(Arc<AtomicBool>);

impl CancelToken {
    pub fn cancel(&self) {
        self.0.store(true, Relaxed);
    }
}

/// A blocking client for a dwcp cluster. The `with_` methods return a changed copy.
#[derive(Clone, Debug)]
pub struct Client {
    access: Access,
    urls: Arc<[String]>,
    current: Arc<AtomicUsize>,
    attempts: usize,
    tokens: Vec<CancelToken>,
    traceparent: Option<String>,
    pub(crate) key: Option<String>,
}

impl Client {
    /// Uses mTLS, and fails over between `agents` (HOST or HOST:PORT). `pki` is the directory with
    /// node.pem, node.key and ca.pem, as `dwcp pki issue` writes it.
    pub fn new(agents: &[impl AsRef<str>], pki: impl Into<PathBuf>) -> Result<Self> {
        let pki = pki.into();
        for file in ["node.pem", "node.key", "ca.pem"].map(|name| pki.join(name)) {
            std::fs::File::open(&file)
                .map_err(|error| Error::Config(format!("{}: {error}", file.display())))?;
        }
        if agents.is_empty() {
            return Err(Error::Config("name at least one agent".into()));
        }
        let urls = agents.iter().map(|agent| url_of(agent.as_ref()));
        Ok(Self::over(Access::Pki(pki), urls.collect::<Result<_>>()?))
    }

    /// Uses a local agent's control socket, usually /run/dwcp/control.sock.
    pub fn unix(socket: impl Into<PathBuf>) -> Self {
        Self::over(Access::Socket(socket.into()), vec!["http://dwcp".into()])
    }

    fn over(access: Access, urls: Vec<String>) -> Self {
        Self {
            access,
            urls: urls.into(),
            current: Arc::default(),
            attempts: 10,
            tokens: Vec::new(),
            traceparent: None,
            key: None,
        }
    }

    /// Limits how often a request is sent: 10 by default, and at least once per agent.
    pub fn with_attempts(&self, attempts: usize) -> Self {
        Self {
            attempts,
            ..self.clone()
        }
    }

    /// Replaces the random key, so that one call can be repeated after your program restarts.
    pub fn with_idempotency_key(&self, key: &str) -> Self {
        Self {
            key: (!key.is_empty()).then(|| key.into()),
            ..self.clone()
        }
    }

    /// Makes the calls' spans join your trace (W3C Trace Context).
    pub fn with_traceparent(&self, value: &str) -> Self {
        Self {
            traceparent: Some(value.into()),
            ..self.clone()
        }
    }

    /// Makes calls end with [`Error::Cancelled`] once `token` is cancelled.
    pub fn with_cancel(&self, token: &CancelToken) -> Self {
        let mut client = self.clone();
        client.tokens.push(token.clone());
        client
    }

    fn is_cancelled(&self) -> bool {
        self.tokens.iter().any(|token| token.0.load(Relaxed))
    }

    pub(crate) fn sleep(&self, pause: Duration) -> Result<()> {
        let began = Instant::now();
        while !self.is_cancelled() {
            if began.elapsed() >= pause {
                return Ok(());
            }
            std::thread::sleep(PAUSE_STEP);
        }
        Err(Error::Cancelled)
    }

    pub(crate) fn call<T: DeserializeOwned>(
        &self,
        method: &str,
        path: &str,
        query: &impl Serialize,
        body: &impl Serialize,
    ) -> Result<T> {
        let target = path.to_owned() + &encode_query(&serde_json::to_value(query)?);
        let body = match serde_json::to_value(body)? {
            Value::Null => String::new(),
            value => value.to_string(),
        };
        let mut headers = vec!["Content-Type: application/json".to_owned()];
        headers.extend(
            self.traceparent
                .iter()
                .map(|value| format!("traceparent: {value}")),
        );
        if method != "GET" {
            let key = self.key.clone().map_or_else(random_key, Ok)?;
            headers.push(format!("Idempotency-Key: {key}"));
        }
        let mut is_new = method != "GET" && self.key.is_none();
        let content = self.retry(&target, |request| {
            let mut headers = headers.clone();
            if std::mem::take(&mut is_new) {
                headers.push("Dwcp-Attempt: 1".into());
            }
            Request {
                method,
                headers,
                body: &body,
                ..request
            }
            .send(|_| Ok(()))
        })?;
        Ok(serde_json::from_slice(&content)?)
    }

    /// Gives `attempt` a GET of `target`, and repeats after temporary errors with the next agent.
    pub(crate) fn retry<T>(
        &self,
        target: &str,
        mut attempt: impl FnMut(Request) -> Result<T>,
    ) -> Result<T> {
        let (mut count, mut pause) = (0, Duration::ZERO);
        let mut index = self.current.load(Relaxed);
        loop {
            self.sleep(pause)?;
            let error = match attempt(Request {
                access: &self.access,
                method: "GET",
                url: self.urls[index].clone() + target,
                headers: Vec::new(),
                body: "",
                cancelled: &|| self.is_cancelled(),
            }) {
                Err(error @ (Error::Connection(_) | Error::Unavailable(_))) => error,
                result => return result,
            };
            count += 1;
            index = (index + 1) % self.urls.len();
            self.current.store(index, Relaxed);
            if count >= self.urls.len() && (count >= self.attempts || !error.is_temporary()) {
                return Err(error);
            }
            pause = (2 * pause).clamp(2 * PAUSE_STEP, PAUSE_MAX);
        }
    }
}

fn url_of(agent: &str) -> Result<String> {
    if agent.is_empty() || agent.contains(['/', ' ']) {
        return Err(Error::Config(format!(
            "invalid agent {agent:?}; expected HOST or HOST:PORT"
        )));
    }
    let has_port = agent.contains(':') && !agent.ends_with(']');
    let port = if has_port { "" } else { ":4700" };
    Ok(format!("https://{agent}{port}"))
}

fn random_key() -> Result<String> {
    let mut bytes = [0; 16];
    getrandom::getrandom(&mut bytes)
        .map_err(|error| Error::Config(format!("no random source: {error}")))?;
    Ok(format!("{:032x}", u128::from_le_bytes(bytes)))
}

pub(crate) fn escape(text: &str) -> String {
    let encode = |byte: u8| match byte {
        b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z' | b'-' | b'.' | b'_' => char::from(byte).into(),
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(encode).collect()
}

fn encode_value(value: &Value) -> String {
    match value {
        Value::String(text) => escape(text),
        Value::Array(items) => items.iter().map(encode_value).collect::<Vec<_>>().join(","),
        other => other.to_string(),
    }
}

fn encode_query(query: &Value) -> String {
    let mut text = String::new();
    for (name, value) in query.as_object().into_iter().flatten() {
        let separator = if text.is_empty() { "?" } else { "&" };
        text.extend([separator, name, "=", &encode_value(value)]);
    }
    text
}
