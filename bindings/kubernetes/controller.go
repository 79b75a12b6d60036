package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	dwcp "dwcp.internal/sdk"
)

const (
	activeInterval = time.Second
	idleInterval   = 30 * time.Second
	workersMax     = 8
	// A restarted agent needs a moment to resume its plans.
	missingMax = time.Minute
)

// controller reconciles the resources of one kind. All of its state is in their status.
type controller struct {
	api    *kubernetes
	plural string
	kind   kind
}

func (c controller) run(ctx context.Context) {
	for ctx.Err() == nil {
		next := time.After(activeInterval)
		if err := c.pass(ctx); err != nil && ctx.Err() == nil {
			log.Print(err)
		}
		<-next
	}
}

func (c controller) pass(ctx context.Context) error {
	resources, version, err := c.api.list(ctx, c.plural)
	if err != nil {
		return err
	}
	workers, results := make(chan struct{}, workersMax), make(chan bool, len(resources))
	for _, r := range resources {
		workers <- struct{}{}
		go func(r *resource) {
			err := c.reconcile(ctx, r)
			if err != nil {
				log.Printf("%s/%s: %v", c.plural, r.Metadata.Name, err)
			}
			results <- err == nil && r.ended()
			<-workers
		}(r)
	}
	idle := true
	for range resources {
		idle = <-results && idle
	}
	if idle {
		return c.api.awaitChange(ctx, c.plural, version, idleInterval)
	}
	return nil
}

// reconcile takes one step, and stores its result before the next, so that a restart repeats at most that step.
func (c controller) reconcile(ctx context.Context, r *resource) error {
	active := !r.ended() && !(r.deleted() && r.Status.Phase == "")
	if r.setFinalizer(active) {
		if err := c.api.save(ctx, c.plural, r, ""); err != nil {
			return err
		}
	}
	if !active {
		return nil
	}
	phase, before := r.Status.Phase, fmt.Sprint(r.Status)
	switch phase {
	case "":
		r.Status.Phase = starting
	case starting:
		c.start(ctx, r)
	default:
		c.follow(ctx, r)
	}
	if fmt.Sprint(r.Status) == before {
		return nil
	}
	if r.Status.Phase != phase {
		log.Printf("%s/%s: %s %s", c.plural, r.Metadata.Name, r.Status.Phase, r.Status.ID)
	}
	return c.api.save(ctx, c.plural, r, "/status")
}

// start also runs for a deleted resource: only the replayed response tells what there is to cancel.
func (c controller) start(ctx context.Context, r *resource) {
	id, err := c.kind.create(ctx, r.Spec, dwcp.WithIdempotencyKey(r.Metadata.UID),
		dwcp.WithTraceparent(r.Metadata.Annotations[group+"/traceparent"]))
	switch {
	case err == nil:
		r.Status.Phase, r.Status.ID = running, id
		r.Status.set("Accepted", "True", "Created", "")
		if r.deleted() {
			c.follow(ctx, r)
		}
	case errors.Is(err, dwcp.ErrUnavailable), errors.As(err, new(*dwcp.ConnectionError)):
		r.Status.set("Accepted", "Unknown", "Retrying", err.Error())
	default:
		r.Status.set("Accepted", "False", "Rejected", err.Error())
		r.Status.fail("Rejected", err)
	}
}

func (c controller) follow(ctx context.Context, r *resource) {
	s := &r.Status
	job, progress, err := c.kind.advance(ctx, s.ID, r.deleted())
	if err == nil {
		s.Progress = progress
	}
	switch {
	case errors.Is(err, dwcp.ErrNotFound):
		if s.set("Complete", "Unknown", "Missing", err.Error()) > missingMax {
			s.fail("Lost", fmt.Errorf("%w; 'dwcp status' shows where the guests are", err))
		}
	case err != nil:
		s.set("Complete", "Unknown", "Retrying", err.Error())
	case !job.Ended():
		s.set("Complete", "False", running, "")
	case job.Err() != nil:
		s.fail("Incomplete", job.Err())
	default:
		s.Phase = succeeded
		s.set("Complete", "True", succeeded, "")
	}
}
