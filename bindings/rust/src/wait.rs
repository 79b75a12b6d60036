use crate::{
    Client, Error, Migration, MigrationOutcome, MigrationState, Plan, PlanOrder, PlanState,
    PlannedMoveState, Replication, Result,
};
use std::time::Duration;

pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(250);

impl Client {
    /// Creates a plan and runs it.
    pub fn start_plan(&self, order: &PlanOrder) -> Result<Plan> {
        let id = self.create_plan(order)?.id;
        let mut client = self.clone();
        client.key = client.key.map(|key| key + "/run");
        client.run_plan(&id)
    }

    /// Returns the completed migration, or [`Error::MigrationIncomplete`]. It outlasts outages.
    pub fn wait_migration(&self, id: &str, progress: impl FnMut(&Migration)) -> Result<Migration> {
        let ended = |migration: &Migration| migration.state == MigrationState::Ended;
        let migration = self.poll(|| self.get_migration(id), ended, progress)?;
        match migration.outcome {
            Some(MigrationOutcome::Completed) => Ok(migration),
            _ => Err(Error::MigrationIncomplete(migration.into())),
        }
    }

    /// Returns the ended plan, or [`Error::PlanIncomplete`]. It outlasts outages.
    pub fn wait_plan(&self, id: &str, progress: impl FnMut(&Plan)) -> Result<Plan> {
        use PlannedMoveState::{Completed, Running};
        let ended = |plan: &Plan| {
            matches!(plan.state, PlanState::Ended | PlanState::Cancelled)
                && plan.moves.iter().all(|step| step.state != Running)
        };
        let plan = self.poll(|| self.get_plan(id), ended, progress)?;
        if plan.stay.is_empty() && plan.moves.iter().all(|step| step.state == Completed) {
            return Ok(plan);
        }
        Err(Error::PlanIncomplete(plan.into()))
    }

    /// Polls a guest's replication until `done` returns true. It outlasts outages.
    pub fn wait_replication(
        &self,
        guest: &str,
        done: impl Fn(&Replication) -> bool,
    ) -> Result<Replication> {
        self.poll(|| self.get_replication(guest), done, |_| ())
    }

    fn poll<T>(
        &self,
        get: impl Fn() -> Result<T>,
        ended: impl Fn(&T) -> bool,
        mut progress: impl FnMut(&T),
    ) -> Result<T> {
        loop {
            match get() {
                Ok(current) => {
                    progress(&current);
                    if ended(&current) {
                        return Ok(current);
                    }
                }
                Err(error) if error.is_temporary() => {}
                error => return error,
            }
            self.sleep(POLL_INTERVAL)?;
        }
    }
}
