use crate::{
    generated::parse_event, wait::POLL_INTERVAL, CancelToken, Client, Error, Event, Result,
};
use std::sync::mpsc::{sync_channel, Receiver, SyncSender};

/// An iterator over a cluster's events. It ends after an error. Dropping it closes the stream.
#[derive(Debug)]
pub struct Events {
    receiver: Receiver<Result<Event>>,
    reader: CancelToken,
}

impl Iterator for Events {
    type Item = Result<Event>;

    fn next(&mut self) -> Option<Self::Item> {
        self.receiver.recv().ok()
    }
}

impl Drop for Events {
    fn drop(&mut self) {
        self.reader.cancel();
    }
}

impl Client {
    /// Yields a snapshot and then each change. Once connected, it outlasts outages, and continues
    /// with the missed events or a new snapshot.
    pub fn events(&self) -> Events {
        let (sender, receiver) = sync_channel(0);
        let reader = CancelToken::default();
        let client = self.with_cancel(&reader);
        std::thread::spawn(move || {
            if let Err(error) = client.read_events(&sender) {
                sender.send(Err(error)).ok(); // fails if the iterator was dropped
            }
        });
        Events { receiver, reader }
    }

    fn read_events(&self, sender: &SyncSender<Result<Event>>) -> Result<()> {
        let mut last_id = String::new();
        loop {
            let ended = self.retry("/v1/events", |mut request| {
                request.headers.push(format!("Last-Event-ID: {last_id}"));
                let mut searched = 0;
                request.send(|buffer| {
                    while let Some(end) = buffer[searched..]
                        .windows(2)
                        .position(|pair| pair == b"\n\n")
                    {
                        let block: Vec<u8> = buffer.drain(..searched + end + 2).collect();
                        searched = 0;
                        deliver(&String::from_utf8_lossy(&block), &mut last_id, sender)?;
                    }
                    searched = buffer.len().saturating_sub(1);
                    Ok(())
                })
            });
            match ended {
                Err(error) if last_id.is_empty() || !error.is_temporary() => return Err(error),
                _ => self.sleep(POLL_INTERVAL)?,
            }
        }
    }
}

/// Skips kinds of events that this version does not know.
fn deliver(block: &str, last_id: &mut String, sender: &SyncSender<Result<Event>>) -> Result<()> {
    let field = |prefix: &str| {
        let value = block.lines().find_map(|line| line.strip_prefix(prefix));
        value.unwrap_or("").trim_start()
    };
    if let Some(event) = parse_event(field("event:"), field("data:"))? {
        *last_id = field("id:").into();
        sender.send(Ok(event)).map_err(|_| Error::Cancelled)?;
    }
    Ok(())
}
