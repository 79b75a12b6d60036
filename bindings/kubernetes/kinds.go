package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	dwcp "dwcp.internal/sdk"
)

// kind maps a custom resource to dwcp's API.
type kind interface {
	create(ctx context.Context, spec []byte, options ...dwcp.CallOption) (id string, err error)
	// checkReplay fails with errForgotten if a request of that age might take effect a second time.
	checkReplay(ctx context.Context, age time.Duration) error
	// advance reads the current state, and runs, switches over or cancels as needed.
	advance(ctx context.Context, id string, want intent) (current job, progress string, err error)
}

// intent is what the user has asked of a resource since its creation.
type intent struct{ cancel, switchOver bool }

var errForgotten = errors.New("the request may have run; 'dwcp status' shows where the guest is")

type job interface {
	Ended() bool
	Err() error
}

func decodeSpec(text []byte, spec any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(spec); err != nil {
		return fmt.Errorf("spec.options: %w; expected the options of POST /v1/migrations", err)
	}
	return nil
}

type migrations struct{ cluster *dwcp.Client }

// Agents keep idempotency keys in memory.
func (m migrations) checkReplay(ctx context.Context, age time.Duration) error {
	hosts, err := m.cluster.ListHosts(ctx, dwcp.HostQuery{})
	if err != nil {
		return err
	}
	for _, host := range hosts.Hosts {
		if host.UptimeS != nil && host.KnownSAgo != nil && *host.UptimeS+*host.KnownSAgo < age.Seconds() {
			return fmt.Errorf("the agent of %s has restarted, and %w", host.Name, errForgotten)
		}
	}
	return nil
}

func (m migrations) create(ctx context.Context, text []byte, options ...dwcp.CallOption) (string, error) {
	var spec struct {
		Guest, To string
		Options   dwcp.MigrationOrder
	}
	if err := decodeSpec(text, &spec); err != nil {
		return "", err
	}
	if spec.Options.Guest != "" || spec.Options.To != "" {
		return "", fmt.Errorf("spec.options has guest or to; use spec.guest and spec.to")
	}
	spec.Options.Guest, spec.Options.To = spec.Guest, spec.To
	migration, err := m.cluster.CreateMigration(ctx, spec.Options, options...)
	if err != nil {
		return "", err
	}
	return migration.ID, nil
}

func awaitsSwitchover(migration *dwcp.Migration) bool {
	if migration.Progress == nil || migration.Progress.Staging == nil {
		return false
	}
	delay := migration.Progress.Staging.SwitchoverInS
	return delay == nil || *delay > 0
}

func (m migrations) advance(ctx context.Context, id string, want intent) (job, string, error) {
	migration, err := m.cluster.GetMigration(ctx, id)
	switch {
	case err != nil || migration.Ended() || migration.CancelAsked:
	case want.cancel:
		migration, err = m.cluster.CancelMigration(ctx, id)
	case want.switchOver && awaitsSwitchover(migration):
		migration, err = m.cluster.SwitchOverMigration(ctx, id, dwcp.SwitchoverRequest{})
	}
	switch {
	case err != nil:
		return nil, "", err
	case awaitsSwitchover(migration):
		return migration, "staged: " + string(migration.Progress.Staging.State), nil
	case migration.Progress != nil:
		return migration, fmt.Sprintf("%s, round %d", migration.Progress.Phase, migration.Progress.Round), nil
	case migration.Ended():
		return migration, string(migration.Outcome), nil
	}
	return migration, "queued", nil
}

type evacuations struct{ cluster *dwcp.Client }

// A plan runs only after its ID is stored, so a second one is harmless.
func (e evacuations) checkReplay(context.Context, time.Duration) error { return nil }

func (e evacuations) create(ctx context.Context, text []byte, options ...dwcp.CallOption) (string, error) {
	var spec struct {
		Host, Rack, Site string
		To               []string
		AtOnce           *int64
		WithinSeconds    *float64
		Options          *dwcp.MigrationOptions
	}
	if err := decodeSpec(text, &spec); err != nil {
		return "", err
	}
	plan, err := e.cluster.CreatePlan(ctx, dwcp.PlanOrder{
		Evacuate: spec.Host, EvacuateRack: spec.Rack, EvacuateSite: spec.Site,
		To: spec.To, AtOnce: spec.AtOnce, WithinS: spec.WithinSeconds, Migration: spec.Options,
	}, options...)
	if err != nil {
		return "", err
	}
	return plan.ID, nil
}

func (e evacuations) advance(ctx context.Context, id string, want intent) (job, string, error) {
	plan, err := e.cluster.GetPlan(ctx, id)
	switch {
	case err != nil:
	case want.cancel && (plan.State == dwcp.PlanStatePlanned || plan.State == dwcp.PlanStateRunning):
		plan, err = e.cluster.CancelPlan(ctx, id)
	case plan.State == dwcp.PlanStatePlanned:
		plan, err = e.cluster.RunPlan(ctx, id)
	case want.switchOver && plan.Staged && plan.State == dwcp.PlanStateRunning &&
		(plan.SwitchoverAt == nil || plan.SwitchoverAt.After(time.Now())):
		plan, err = e.cluster.SwitchOverPlan(ctx, id, dwcp.SwitchoverRequest{})
	}
	if err != nil {
		return nil, "", err
	}
	completed := 0
	for _, move := range plan.Moves {
		if move.State == dwcp.PlannedMoveStateCompleted {
			completed++
		}
	}
	return plan, fmt.Sprintf("%d/%d", completed, len(plan.Moves)+len(plan.Stay)), nil
}
