package main

import (
	"encoding/json"
	"time"
)

const finalizer = group + "/cancel"

// Phases of a resource. In starting, the request may or may not have reached dwcp.
const (
	starting  = "Starting"
	running   = "Running"
	succeeded = "Succeeded"
	failed    = "Failed"
)

// resource is a Migration or an Evacuation.
type resource struct {
	Metadata struct {
		Name, UID, ResourceVersion, DeletionTimestamp string

		Finalizers  []string
		Annotations map[string]string
	}
	Spec   json.RawMessage
	Status status
}

type status struct {
	Phase      string      `json:"phase"`
	ID         string      `json:"id"`
	Progress   string      `json:"progress"`
	Conditions []condition `json:"conditions"`
}

type condition struct {
	Type    string    `json:"type"`
	Status  string    `json:"status"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
	Since   time.Time `json:"lastTransitionTime"`
}

func (r *resource) deleted() bool { return r.Metadata.DeletionTimestamp != "" }
func (r *resource) ended() bool   { return r.Status.Phase == succeeded || r.Status.Phase == failed }

// setFinalizer reports whether it changed anything.
func (r *resource) setFinalizer(wanted bool) bool {
	var names []string
	for _, name := range r.Metadata.Finalizers {
		if name != finalizer {
			names = append(names, name)
		}
	}
	if wanted {
		names = append(names, finalizer)
	}
	changed := len(names) != len(r.Metadata.Finalizers)
	r.Metadata.Finalizers = names
	return changed
}

// set returns for how long the condition has had this status and reason.
func (s *status) set(kind, value, reason, message string) time.Duration {
	next := condition{kind, value, reason, message, time.Now().UTC().Truncate(time.Second)}
	for i, old := range s.Conditions {
		if old.Type == kind {
			if old.Status == value && old.Reason == reason {
				next.Since = old.Since
			}
			s.Conditions[i] = next
			return time.Since(next.Since)
		}
	}
	s.Conditions = append(s.Conditions, next)
	return 0
}

func (s *status) fail(reason string, err error) {
	s.Phase = failed
	s.set("Complete", "False", reason, err.Error())
	s.set("Failed", "True", reason, err.Error())
}
