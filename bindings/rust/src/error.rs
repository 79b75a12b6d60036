use crate::{Migration, Plan, PlannedMoveState, Problem};
use std::fmt;

pub type Result<T> = std::result::Result<T, Error>;

#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    Invalid(Problem),
    Forbidden(Problem),
    NotFound(Problem),
    Conflict(Problem),
    Unavailable(Problem),
    /// Any other error response.
    Server(Problem),
    /// A request without a complete response.
    Connection(curl::Error),
    /// The migration ended without completing.
    MigrationIncomplete(Box<Migration>),
    /// The plan ended and left guests behind.
    PlanIncomplete(Box<Plan>),
    /// The client's [`CancelToken`](crate::CancelToken) was cancelled.
    Cancelled,
    /// An unusable address, file or option.
    Config(String),
    Json(serde_json::Error),
}

impl Error {
    /// If true, the request may have been applied: retry it with the same idempotency key.
    pub fn is_temporary(&self) -> bool {
        match self {
            Self::Unavailable(_) => true,
            Self::Connection(error) => {
                let alert = error.extra_description().unwrap_or("").contains("alert");
                !(alert
                    || error.is_peer_failed_verification()
                    || error.is_ssl_cacert()
                    || error.is_ssl_cacert_badfile()
                    || error.is_ssl_certproblem())
            }
            _ => false,
        }
    }

    pub(crate) fn from_response(status: u64, retry_after: bool, body: &[u8]) -> Self {
        let problem = serde_json::from_slice(body).unwrap_or_else(|_| Problem {
            status,
            detail: "unexpected response".into(),
            ..Problem::default()
        });
        match status {
            400 | 413 | 422 => Self::Invalid(problem),
            403 => Self::Forbidden(problem),
            404 => Self::NotFound(problem),
            409 if !retry_after => Self::Conflict(problem),
            409 | 429 | 502..=504 => Self::Unavailable(problem),
            _ => Self::Server(problem),
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Invalid(problem)
            | Self::Forbidden(problem)
            | Self::NotFound(problem)
            | Self::Conflict(problem)
            | Self::Unavailable(problem)
            | Self::Server(problem) => write!(f, "{} (status {})", problem.detail, problem.status),
            Self::Connection(error) => error.fmt(f),
            Self::MigrationIncomplete(ended) => write!(
                f,
                "migration of {} not completed: {}",
                ended.guest, ended.reason
            ),
            Self::PlanIncomplete(plan) => {
                write!(f, "plan for {} not completed", plan.subject)?;
                for step in &plan.moves {
                    if step.state != PlannedMoveState::Completed {
                        write!(f, "; {}: {:?} {}", step.guest, step.state, step.reason)?;
                    }
                }
                plan.stay
                    .iter()
                    .try_for_each(|left| write!(f, "; {}: {}", left.guest, left.reason))
            }
            Self::Cancelled => f.write_str("the call was cancelled"),
            Self::Config(text) => f.write_str(text),
            Self::Json(error) => write!(f, "invalid JSON: {error}"),
        }
    }
}

impl std::error::Error for Error {}

impl From<curl::Error> for Error {
    fn from(error: curl::Error) -> Self {
        Self::Connection(error)
    }
}

impl From<serde_json::Error> for Error {
    fn from(error: serde_json::Error) -> Self {
        Self::Json(error)
    }
}
