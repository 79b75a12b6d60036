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
