package main

import (
	"fmt"
	"net/http"
	"sync"
	"time"
)

// Much longer than any request or watch may take.
const stallMax = 10 * time.Minute

// health answers the probes: /livez fails if a loop hangs, and /readyz also while a kind cannot be listed.
type health struct {
	mutex sync.Mutex
	loops map[string]progress
}

type progress struct {
	at  time.Time
	err error
}

func (h *health) report(loop string, err error) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.loops[loop] = progress{time.Now(), err}
}

func (h *health) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if request.URL.Path != "/livez" && request.URL.Path != "/readyz" {
		http.NotFound(response, request)
		return
	}
	for name, loop := range h.loops {
		if time.Since(loop.at) > stallMax || request.URL.Path == "/readyz" && loop.err != nil {
			http.Error(response, name+" are not being reconciled; see the log", http.StatusServiceUnavailable)
			return
		}
	}
	fmt.Fprintln(response, "ok")
}
