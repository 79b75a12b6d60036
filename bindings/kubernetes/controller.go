package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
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
	health *health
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
	c.health.report(c.plural, err)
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
			c.health.report(c.plural, nil)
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
	phase, before := r.Status.Phase, r.Status.text()
	r.Status.ObservedGeneration = r.Metadata.Generation
	switch phase {
	case "":
		c.prepare(ctx, r)
	case starting:
		c.start(ctx, r)
	default:
		c.follow(ctx, r)
	}
	if r.Status.text() == before {
		return nil
	}
	if err := c.api.save(ctx, c.plural, r, "/status"); err != nil || r.Status.Phase == phase {
		return err
	}
	log.Printf("%s/%s: %s %s", c.plural, r.Metadata.Name, r.Status.Phase, r.Status.ID)
	if err := c.api.recordEvent(ctx, r); err != nil {
		log.Printf("%s/%s: no event: %v", c.plural, r.Metadata.Name, err)
	}
	return nil
}

func isTemporary(err error) bool {
	var refusal *dwcp.APIError
	return errors.Is(err, dwcp.ErrUnavailable) || errors.As(err, new(*dwcp.ConnectionError)) ||
		errors.As(err, &refusal) && refusal.Status >= http.StatusInternalServerError
}

// prepare waits for dwcp, so that an outage before the first request does not count as a lost response.
func (c controller) prepare(ctx context.Context, r *resource) {
	if err := c.kind.checkReplay(ctx, 0); isTemporary(err) {
		r.Status.set("Accepted", "Unknown", "Retrying", err.Error())
		return
	}
	r.Status.Phase, r.Status.SubmittedAt = starting, now()
}

// start also runs for a deleted resource: only the replayed response tells what there is to cancel.
func (c controller) start(ctx context.Context, r *resource) {
	var id string
	var err error
	if r.Status.SubmittedAt != nil {
		err = c.kind.checkReplay(ctx, time.Since(*r.Status.SubmittedAt)-time.Second) // the time is rounded down
	}
	if err == nil {
		id, err = c.kind.create(ctx, r.Spec, dwcp.WithIdempotencyKey(r.Metadata.UID),
			dwcp.WithTraceparent(r.Metadata.Annotations[group+"/traceparent"]))
	}
	switch {
	case errors.Is(err, errForgotten):
		r.Status.fail("Lost", err)
	case err == nil:
		r.Status.Phase, r.Status.ID = running, id
		r.Status.set("Accepted", "True", "Created", "")
		if r.deleted() {
			c.follow(ctx, r)
		}
	case isTemporary(err):
		r.Status.set("Accepted", "Unknown", "Retrying", err.Error())
	default:
		r.Status.set("Accepted", "False", "Rejected", err.Error())
		r.Status.fail("Rejected", err)
	}
}

func (c controller) follow(ctx context.Context, r *resource) {
	s := &r.Status
	request := r.Metadata.Annotations[switchoverAnnotation]
	job, progress, err := c.kind.advance(ctx, s.ID, intent{cancel: r.deleted(), switchOver: request == "now"})
	if err == nil {
		s.Progress, s.MissingSince = progress, nil
	}
	switch {
	case errors.Is(err, dwcp.ErrNotFound):
		s.set("Complete", "Unknown", "Missing", err.Error())
		if s.MissingSince == nil {
			s.MissingSince = now()
		} else if time.Since(*s.MissingSince) > missingMax {
			s.fail("Lost", fmt.Errorf("%w; 'dwcp status' shows where the guests are", err))
		}
	case err != nil:
		s.set("Complete", "Unknown", "Retrying", err.Error())
	case !job.Ended() && request != "" && request != "now":
		s.set("Complete", "False", "InvalidAnnotation", fmt.Sprintf("%s is %q; expected \"now\"", switchoverAnnotation, request))
	case !job.Ended():
		s.set("Complete", "False", running, "")
	case job.Err() != nil:
		s.fail("Incomplete", job.Err())
	default:
		s.Phase = succeeded
		s.set("Complete", "True", succeeded, "")
	}
}
