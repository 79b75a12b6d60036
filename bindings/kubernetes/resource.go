package main

import (
	"encoding/json"
	"time"
)

const (
	finalizer            = group + "/cancel"
	switchoverAnnotation = group + "/switchover"
)

// Phases of a resource. In starting, the request may or may not have reached dwcp.
const (
	starting  = "Starting"
	running   = "Running"
	succeeded = "Succeeded"
	failed    = "Failed"
)

// resource is a Migration or an Evacuation.
type resource struct {
	Kind     string
	Metadata struct {
		Name, UID, ResourceVersion, DeletionTimestamp string

		Generation  int64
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

	ObservedGeneration int64 `json:"observedGeneration"`
	// When the request was first about to be sent, and since when dwcp has not known the ID.
	SubmittedAt  *time.Time `json:"submittedAt"`
	MissingSince *time.Time `json:"missingSince"`
}

type condition struct {
	Type    string    `json:"type"`
	Status  string    `json:"status"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
	Since   time.Time `json:"lastTransitionTime"`

	ObservedGeneration int64 `json:"observedGeneration"`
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

// set changes the transition time only with the condition's status.
func (s *status) set(kind, value, reason, message string) {
	next := condition{kind, value, reason, message, *now(), s.ObservedGeneration}
	for i, old := range s.Conditions {
		if old.Type == kind {
			if old.Status == value {
				next.Since = old.Since
			}
			s.Conditions[i] = next
			return
		}
	}
	s.Conditions = append(s.Conditions, next)
}

func now() *time.Time {
	moment := time.Now().UTC().Truncate(time.Second)
	return &moment
}

func (s *status) text() string {
	text, _ := json.Marshal(s) // it has no value that JSON lacks
	return string(text)
}

func (s *status) fail(reason string, err error) {
	s.Phase = failed
	s.set("Complete", "False", reason, err.Error())
	s.set("Failed", "True", reason, err.Error())
}
