// The Go SDK's side of sdk_test.py.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	dwcp "dwcp.internal/sdk"
)

var ctx = context.Background()

func must[T any](value T, err error) T {
	switch {
	case err == nil:
		return value
	case errors.Is(err, dwcp.ErrForbidden):
		fmt.Println("forbidden")
	case errors.As(err, new(*dwcp.ConnectionError)) && !errors.Is(err, dwcp.ErrUnavailable):
		fmt.Println("no connection")
	default:
		fmt.Println(err)
	}
	os.Exit(1)
	return value
}

func main() {
	config := dwcp.Config{Socket: os.Args[2]}
	if len(os.Args) > 3 {
		config = dwcp.Config{PKI: os.Args[2], Agents: os.Args[3:]}
	}
	client := must(dwcp.New(config))
	slow := dwcp.MigrationOrder{Guest: "web-2", To: "host-c", BandwidthMaxBps: dwcp.Ptr(1e6)}
	switch os.Args[1] {
	case "list":
		query := dwcp.GuestQuery{Host: "host-b", Protected: dwcp.Ptr(false), Limit: dwcp.Ptr[int64](1)}
		for _, guest := range must(client.AllGuests(ctx, query)) {
			fmt.Println(guest.Name)
		}
	case "migrate":
		id := must(client.CreateMigration(ctx, dwcp.MigrationOrder{Guest: "web-2", To: "host-c"})).ID
		ended := must(client.WaitMigration(ctx, id, nil))
		fmt.Printf("%s\n%d\n", ended.Outcome, ended.Report.BytesMemory)
	case "follow":
		ended := must(client.WaitMigration(ctx, must(client.CreateMigration(ctx, slow)).ID, func(now *dwcp.Migration) {
			if now.Progress != nil {
				fmt.Println(now.Progress.Phase)
			}
		}))
		fmt.Println(ended.Outcome)
	case "cancel":
		id := must(client.CreateMigration(ctx, slow)).ID
		brief, stop := context.WithTimeout(ctx, 300*time.Millisecond)
		defer stop()
		if _, err := client.WaitMigration(brief, id, nil); errors.Is(err, context.DeadlineExceeded) {
			fmt.Println("wait aborted")
		}
		fmt.Println(must(client.CancelMigration(ctx, id)).State)
		if ended, err := client.WaitMigration(ctx, id, nil); errors.Is(err, dwcp.ErrIncomplete) {
			fmt.Println(ended.Outcome)
		}
	case "hold":
		must(client.HoldHost(ctx, "host-b", dwcp.HoldOptions{Reason: "fans & more"}))
	case "evacuate":
		id := must(client.StartPlan(ctx, dwcp.PlanOrder{Evacuate: "host-b"}, dwcp.WithIdempotencyKey("drain"),
			dwcp.WithTraceparent("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"))).ID
		fmt.Println(len(must(client.WaitPlan(ctx, id, nil)).Moves))
		fmt.Println(must(client.GetTrace(ctx, id)).TraceID)
	case "replicate":
		must(client.ReplicateGuest(ctx, "web-2", dwcp.ReplicationRequest{To: "site-3", RpoS: dwcp.Ptr(4.0)}))
		fmt.Println(must(client.WaitReplication(ctx, "web-2", func(now *dwcp.Replication) bool { return now.PointCount > 0 })).To)
		must(client.CreateDrill(ctx, dwcp.DrillRequest{Guest: "web-2"}))
		fmt.Println(must(client.WaitReplication(ctx, "web-2", func(now *dwcp.Replication) bool {
			return now.Drills[0].State != dwcp.DrillStateRunning
		})).Drills[0].State)
	case "failover":
		point := must(client.GetReplication(ctx, "web-2")).OldestPoint.In(time.FixedZone("", -3600))
		request := dwcp.FailoverRequest{Site: "site-2", Point: &point, ConfirmLost: dwcp.Ptr(true)}
		guest := must(client.CreateFailover(ctx, request)).Guests[0]
		fmt.Println(must(client.WaitReplication(ctx, guest.UUID, func(now *dwcp.Replication) bool { return now.From == guest.To })).From)
		fmt.Println(must(client.StopReplication(ctx, "web-2", dwcp.StopReplicationOptions{})).State)
	case "events":
		fmt.Println(client.Watch(ctx, func(event dwcp.Event) error {
			switch data := event.Data.(type) {
			case *dwcp.State:
				fmt.Println("snapshot", data.Cluster.AnsweredBy)
			case *dwcp.Guest:
				fmt.Println(data.Name, data.Host)
			}
			return nil
		}))
	}
}
