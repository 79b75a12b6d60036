#![doc = include_str!("../README.md")]

mod client;
mod error;
mod events;
#[rustfmt::skip]
mod generated;
mod transport;
mod wait;

pub use client::{CancelToken, Client};
pub use error::{Error, Result};
pub use events::Events;
pub use generated::*;
