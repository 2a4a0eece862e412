//! The ways to give jobs and units of work to some workers.

use super::design::{Design, Job, Trigger};

#[derive(Clone)]
pub(super) struct Team<'a> {
    pub design: &'a Design,
    /// The index of the job of each unit of work.
    pub units: Vec<usize>,
    /// The unit of work of each worker.
    pub workers: Vec<usize>,
}

impl<'a> Team<'a> {
    pub(super) fn job_of(&self, unit: usize) -> &'a Job {
        &self.design.jobs[self.units[unit]]
    }

    /// The teams that have one more worker. Workers are added in the order of their jobs.
    fn larger(&self, has_redelivery: bool) -> Vec<Team<'a>> {
        let last_job = self.units.last().copied();
        let mut teams = Vec::new();
        for (index, job) in self
            .design
            .jobs
            .iter()
            .enumerate()
            .skip(last_job.unwrap_or(0))
        {
            let can_share_a_unit = match job.trigger {
                Trigger::Request => false,
                Trigger::Message => has_redelivery,
                Trigger::Schedule | Trigger::ScheduleWithRetry => true,
            };
            let has_a_unit = last_job == Some(index);
            if has_a_unit && can_share_a_unit {
                let mut team = self.clone();
                team.workers.push(self.units.len() - 1);
                teams.push(team);
            }
            if !(has_a_unit && job.polls()) {
                let mut team = self.clone();
                team.workers.push(self.units.len());
                team.units.push(index);
                teams.push(team);
            }
        }
        teams
    }
}

/// Every team of 1 to `workers` workers.
pub(super) fn all(design: &Design, workers: usize, has_redelivery: bool) -> Vec<Team<'_>> {
    let mut teams = Vec::new();
    let mut largest = vec![Team {
        design,
        units: Vec::new(),
        workers: Vec::new(),
    }];
    for _ in 0..workers {
        largest = largest
            .iter()
            .flat_map(|team| team.larger(has_redelivery))
            .collect();
        teams.extend_from_slice(&largest);
    }
    teams
}
