package dwcp

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
)

// Event is a change in the cluster.
type Event struct {
	ID, Kind string
	// Data is a *State for a snapshot, otherwise a *Host, *Guest, *Path, *Migration, *Plan, *Replication or *Gone.
	Data any
}

// Watch calls handle for a snapshot and then for each change, until ctx ends or handle returns an error. Once
// connected, it outlasts outages, and continues with the missed events or a new snapshot.
func (c *Client) Watch(ctx context.Context, handle func(Event) error) error {
	for lastID := ""; ; {
		var stream *response
		err := c.retry(ctx, func(agent string) (err error) {
			stream, err = c.open(ctx, agent, http.MethodGet, "/v1/events", http.Header{"Last-Event-Id": {lastID}}, nil)
			return err
		})
		if err == nil {
			err = readEvents(stream, &lastID, handle)
		} else if lastID != "" && errors.Is(err, ErrUnavailable) {
			err = nil
		}
		if err == nil {
			err = sleep(ctx, pollInterval)
		}
		if err != nil {
			return err
		}
	}
}

// readEvents returns nil when the connection ends. It skips kinds of events that this version does not know.
func readEvents(stream io.ReadCloser, lastID *string, handle func(Event) error) error {
	defer stream.Close()
	lines := bufio.NewScanner(stream)
	lines.Buffer(nil, responseMax)
	for fields := map[string]string{}; lines.Scan(); {
		if name, value, found := strings.Cut(lines.Text(), ":"); found || name != "" {
			fields[name] += strings.TrimPrefix(value, " ")
			continue
		}
		if data := newEventData(fields["event"]); data != nil {
			if err := json.Unmarshal([]byte(fields["data"]), data); err != nil {
				return err
			}
			*lastID = fields["id"]
			if err := handle(Event{*lastID, fields["event"], data}); err != nil {
				return err
			}
		}
		fields = map[string]string{}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return lines.Err()
	}
	return nil
}
