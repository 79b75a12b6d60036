package dwcp

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	silenceMax  = 45 * time.Second // event streams send a comment every 15 s
	responseMax = 256 << 20
	pauseMax    = 2 * time.Second
	keyHeader   = "Idempotency-Key"
)

// CallOption changes one call.
type CallOption func(http.Header)

// WithIdempotencyKey replaces the random key, so that a call can be repeated after your program restarts.
func WithIdempotencyKey(key string) CallOption { return func(h http.Header) { h.Set(keyHeader, key) } }

// WithTraceparent makes the call's spans join your trace (W3C Trace Context).
func WithTraceparent(value string) CallOption {
	return func(h http.Header) { h.Set("Traceparent", value) }
}

type request struct {
	method, path string
	query, body  any
}

func escape(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

func encodeQuery(query any) (string, error) {
	text, err := json.Marshal(query)
	if err != nil {
		return "", err
	}
	var fields map[string]any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&fields); err != nil || len(fields) == 0 {
		return "", err
	}
	values := url.Values{}
	for name, value := range fields {
		items, isList := value.([]any)
		if !isList {
			items = []any{value}
		}
		for _, item := range items {
			values.Add(name, fmt.Sprint(item))
		}
		values.Set(name, strings.Join(values[name], ","))
	}
	return "?" + strings.ReplaceAll(values.Encode(), "+", "%20"), nil
}

func call[T any](ctx context.Context, c *Client, r request, options []CallOption) (*T, error) {
	query, err := encodeQuery(r.query)
	var body []byte
	if err == nil && r.body != nil {
		body, err = json.Marshal(r.body)
	}
	if err != nil {
		return nil, err
	}
	header := http.Header{"Content-Type": {"application/json"}}
	for _, option := range options {
		option(header)
	}
	if r.method != http.MethodGet && header.Get(keyHeader) == "" {
		key := make([]byte, 16)
		if _, err := rand.Read(key); err != nil {
			return nil, err
		}
		header.Set(keyHeader, hex.EncodeToString(key))
		header.Set("Dwcp-Attempt", "1")
	}
	var content []byte
	err = c.retry(ctx, func(agent string) error {
		defer header.Del("Dwcp-Attempt")
		stream, err := c.open(ctx, agent, r.method, r.path+query, header, body)
		if err != nil {
			return err
		}
		defer stream.Close()
		content, err = io.ReadAll(io.LimitReader(stream, responseMax))
		return err
	})
	if err != nil {
		return nil, err
	}
	result := new(T)
	if err := json.Unmarshal(content, result); err != nil {
		return nil, fmt.Errorf("invalid response to %s %s: %w", r.method, r.path, err)
	}
	return result, nil
}

// retry repeats attempt after temporary errors, each time with the next agent.
func (c *Client) retry(ctx context.Context, attempt func(agent string) error) error {
	pause, index := 100*time.Millisecond, int(c.current.Load())
	for count := 1; ; count++ {
		err := attempt(c.urls[index])
		if err != nil && ctx.Err() != nil {
			return ctx.Err()
		}
		temporary := errors.Is(err, ErrUnavailable)
		if !temporary && !errors.As(err, new(*ConnectionError)) {
			c.current.Store(int32(index))
			return err
		}
		if count >= len(c.urls) && (count >= c.attempts || !temporary) {
			return err
		}
		if refusal := new(APIError); errors.As(err, &refusal) && refusal.retryAfter > pause {
			pause = refusal.retryAfter
		}
		if err := sleep(ctx, pause); err != nil {
			return err
		}
		if pause *= 2; pause > pauseMax {
			pause = pauseMax
		}
		index = (index + 1) % len(c.urls)
	}
}

// response is a body that fails if its agent goes silent.
type response struct {
	agent   string
	body    io.ReadCloser
	silence *time.Timer
	cancel  context.CancelFunc
}

// stopTimer ends a wait for the agent, and classifies its error.
func (r *response) stopTimer(err error) error {
	expired := !r.silence.Stop()
	if err == nil || err == io.EOF && r.body != nil {
		return err
	}
	if expired {
		err = fmt.Errorf("no data for %v", silenceMax)
	}
	return &ConnectionError{r.agent, err}
}

func (r *response) Read(buffer []byte) (int, error) {
	r.silence.Reset(silenceMax)
	count, err := r.body.Read(buffer)
	return count, r.stopTimer(err)
}

func (r *response) Close() error {
	defer r.cancel()
	return r.body.Close()
}

func (c *Client) open(ctx context.Context, agent, method, target string, header http.Header, body []byte) (*response, error) {
	sent, err := http.NewRequest(method, agent+target, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	sent.Header = header.Clone()
	if key := header.Get(keyHeader); key != "" {
		// With the canonical name, net/http would repeat a request by itself, still marked as the first attempt.
		sent.Header.Del(keyHeader)
		sent.Header[strings.ToLower(keyHeader)] = []string{key}
	}
	ctx, cancel := context.WithCancel(ctx)
	stream := &response{agent: agent, silence: time.AfterFunc(silenceMax, cancel), cancel: cancel}
	received, err := c.transport.RoundTrip(sent.WithContext(ctx))
	if err = stream.stopTimer(err); err != nil {
		cancel()
		return nil, err
	}
	stream.body = received.Body
	if received.StatusCode < http.StatusMultipleChoices {
		return stream, nil
	}
	defer stream.Close()
	seconds, _ := strconv.Atoi(received.Header.Get("Retry-After"))
	refusal := &APIError{retryAfter: time.Duration(seconds) * time.Second}
	if json.NewDecoder(io.LimitReader(stream, responseMax)).Decode(&refusal.Problem) != nil {
		refusal.Detail = http.StatusText(received.StatusCode)
	}
	refusal.Status = int64(received.StatusCode)
	return nil, refusal
}

func sleep(ctx context.Context, pause time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(pause):
		return nil
	}
}
