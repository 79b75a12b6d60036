//! The Rust SDK's side of sdk_test.py.
use dwcp::{CancelToken, Client, Error, Event, GuestQuery, MigrationOrder, PlanOrder};

fn show(value: impl std::fmt::Debug) {
    println!("{}", format!("{value:?}").to_lowercase());
}

fn migrate(case: &str, client: &Client) -> dwcp::Result<()> {
    let order = MigrationOrder {
        guest: "web-2".into(),
        to: Some("host-c".into()),
        bandwidth_max_bps: (case != "migrate").then_some(1e6),
        ..Default::default()
    };
    let id = client.create_migration(&order)?.id;
    if case == "cancel" {
        let token = CancelToken::default();
        let brief = client.with_cancel(&token);
        if let Err(Error::Cancelled) = brief.wait_migration(&id, |_| token.cancel()) {
            println!("wait aborted");
        }
        show(client.cancel_migration(&id)?.state);
    }
    let ended = client.wait_migration(&id, |now| {
        if let ("follow", Some(progress)) = (case, &now.progress) {
            show(progress.phase);
        }
    })?;
    println!("completed");
    if case == "migrate" {
        show(ended.report.unwrap().bytes_memory);
    }
    Ok(())
}

fn replicate(client: &Client) -> dwcp::Result<()> {
    let request = dwcp::ReplicationRequest {
        to: Some("site-3".into()),
        rpo_s: Some(4.0),
        ..Default::default()
    };
    client.replicate_guest("web-2", &request)?;
    let synced = client.wait_replication("web-2", |now| now.point_count > 0)?;
    println!("{}", synced.to);
    client.create_drill(&dwcp::DrillRequest {
        guest: Some("web-2".into()),
        ..Default::default()
    })?;
    let ended = |now: &dwcp::Replication| now.drills[0].state != dwcp::DrillState::Running;
    show(client.wait_replication("web-2", ended)?.drills[0].state);
    Ok(())
}

fn fail_over(client: &Client) -> dwcp::Result<()> {
    let started = client.create_failover(&dwcp::FailoverRequest {
        site: Some("site-2".into()),
        point: client.get_replication("web-2")?.oldest_point,
        confirm_lost: Some(true),
        ..Default::default()
    })?;
    let reversed = client.wait_replication("web-2", |now| now.from == started.guests[0].to)?;
    println!("{}", reversed.from);
    show(client.stop_replication("web-2", &Default::default())?.state);
    Ok(())
}

fn drive(case: &str, client: &Client) -> dwcp::Result<()> {
    match case {
        "list" => {
            let query = GuestQuery {
                host: Some("host-b".into()),
                protected: Some(false),
                limit: Some(1),
                ..Default::default()
            };
            for guest in client.all_guests(&query)? {
                println!("{}", guest.name);
            }
        }
        "hold" => {
            let why = dwcp::HoldOptions {
                reason: Some("fans & more".into()),
                ..Default::default()
            };
            client.hold_host("host-b", &why)?;
        }
        "evacuate" => {
            let plan = client
                .with_idempotency_key("drain")
                .with_traceparent("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")
                .start_plan(&PlanOrder {
                    evacuate: Some("host-b".into()),
                    ..Default::default()
                })?;
            show(client.wait_plan(&plan.id, |_| ())?.moves.len());
            println!("{}", client.get_trace(&plan.id)?.trace_id);
        }
        "events" => {
            for event in client.events() {
                match event? {
                    Event::Snapshot(state) => println!("snapshot {}", state.cluster.answered_by),
                    Event::Guest(guest) => println!("{} {}", guest.name, guest.host),
                    _ => {}
                }
            }
        }
        "replicate" => replicate(client)?,
        "failover" => fail_over(client)?,
        _ => migrate(case, client)?,
    }
    Ok(())
}

fn main() -> dwcp::Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let client = match &arguments[3..] {
        [] => Client::unix(&arguments[2]),
        agents => Client::new(agents, &arguments[2])?,
    };
    match drive(&arguments[1], &client) {
        Err(Error::Forbidden(_)) => println!("forbidden"),
        Err(Error::MigrationIncomplete(ended)) => show(ended.outcome.unwrap()),
        Err(error @ Error::Connection(_)) if !error.is_temporary() => println!("no connection"),
        result => result?,
    }
    Ok(())
}
