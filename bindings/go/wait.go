package dwcp

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

const pollInterval = 250 * time.Millisecond

// Ended reports whether the migration has an outcome.
func (m *Migration) Ended() bool { return m.State == MigrationStateEnded }

// Err returns an ErrIncomplete if the migration has ended without completing.
func (m *Migration) Err() error {
	if !m.Ended() || m.Outcome == MigrationOutcomeCompleted {
		return nil
	}
	return fmt.Errorf("migration of %s %w (%s): %s", m.Guest, ErrIncomplete, m.Outcome, m.Reason)
}

// Ended reports whether the plan and all of its migrations have ended.
func (p *Plan) Ended() bool {
	for _, move := range p.Moves {
		if move.State == PlannedMoveStateRunning {
			return false
		}
	}
	return p.State == PlanStateEnded || p.State == PlanStateCancelled
}

// Err returns an ErrIncomplete if the plan has ended and left guests behind.
func (p *Plan) Err() error {
	var left []string
	for _, guest := range p.Stay {
		left = append(left, guest.Guest+": "+guest.Reason)
	}
	for _, move := range p.Moves {
		if move.State != PlannedMoveStateCompleted {
			left = append(left, strings.TrimSuffix(fmt.Sprintf("%s %s: %s", move.Guest, move.State, move.Reason), ": "))
		}
	}
	if !p.Ended() || left == nil {
		return nil
	}
	return fmt.Errorf("plan for %s %w: %s", p.Subject, ErrIncomplete, strings.Join(left, "; "))
}

// StartPlan creates a plan and runs it.
func (c *Client) StartPlan(ctx context.Context, order PlanOrder, options ...CallOption) (*Plan, error) {
	plan, err := c.CreatePlan(ctx, order, options...)
	if err != nil {
		return nil, err
	}
	return c.RunPlan(ctx, plan.ID, func(header http.Header) {
		for _, option := range options {
			option(header)
		}
		if key := header.Get(keyHeader); key != "" {
			header.Set(keyHeader, key+"/run")
		}
	})
}

// WaitMigration returns the ended migration and its Err. It outlasts outages until ctx ends, which does not cancel
// the migration. progress may be nil.
func (c *Client) WaitMigration(ctx context.Context, id string, progress func(*Migration)) (*Migration, error) {
	return wait(ctx, func() (*Migration, error) { return c.GetMigration(ctx, id) }, progress)
}

// WaitPlan is WaitMigration for a plan.
func (c *Client) WaitPlan(ctx context.Context, id string, progress func(*Plan)) (*Plan, error) {
	return wait(ctx, func() (*Plan, error) { return c.GetPlan(ctx, id) }, progress)
}

// WaitReplication polls a guest's replication until done returns true. It outlasts outages until ctx ends.
func (c *Client) WaitReplication(ctx context.Context, guest string, done func(*Replication) bool) (*Replication, error) {
	return poll(ctx, func() (*Replication, error) { return c.GetReplication(ctx, guest) }, done)
}

type job interface {
	Ended() bool
	Err() error
}

func wait[T job](ctx context.Context, get func() (T, error), progress func(T)) (T, error) {
	ended, err := poll(ctx, get, func(current T) bool {
		if progress != nil {
			progress(current)
		}
		return current.Ended()
	})
	if err != nil {
		return ended, err
	}
	return ended, ended.Err()
}

func poll[T any](ctx context.Context, get func() (T, error), done func(T) bool) (T, error) {
	for {
		current, err := get()
		if err == nil {
			if done(current) {
				return current, nil
			}
		} else if !errors.Is(err, ErrUnavailable) {
			return current, err
		}
		if err := sleep(ctx, pollInterval); err != nil {
			return current, err
		}
	}
}
