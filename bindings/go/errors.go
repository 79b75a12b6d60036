package dwcp

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"
)

// Classes of errors, for errors.Is.
var (
	ErrInvalid   = errors.New("invalid request")
	ErrForbidden = errors.New("forbidden")
	ErrNotFound  = errors.New("not found")
	ErrConflict  = errors.New("conflict")
	// ErrUnavailable is temporary. The request may have been applied: retry it with the same idempotency key.
	ErrUnavailable = errors.New("unavailable")
	// ErrIncomplete is a migration or plan that ended without moving all of its guests.
	ErrIncomplete = errors.New("not completed")
)

// APIError is an agent's error response.
type APIError struct {
	Problem
	retryAfter time.Duration
}

func (e *APIError) Error() string { return fmt.Sprintf("%s (status %d)", e.Detail, e.Status) }

// Is reports the error's class.
func (e *APIError) Is(class error) bool {
	if e.retryAfter > 0 {
		return class == ErrUnavailable
	}
	switch e.Status {
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		return class == ErrInvalid
	case http.StatusForbidden:
		return class == ErrForbidden
	case http.StatusNotFound:
		return class == ErrNotFound
	case http.StatusConflict:
		return class == ErrConflict
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return class == ErrUnavailable
	}
	return false
}

// ConnectionError is a request without a complete response.
type ConnectionError struct {
	Agent string
	Err   error
}

func (e *ConnectionError) Error() string { return e.Agent + ": " + e.Err.Error() }
func (e *ConnectionError) Unwrap() error { return e.Err }

// Is matches ErrUnavailable, unless one side rejected the other's certificate.
func (e *ConnectionError) Is(class error) bool {
	var alert *net.OpError
	rejected := errors.As(e.Err, &x509.UnknownAuthorityError{}) || errors.As(e.Err, &x509.HostnameError{}) ||
		errors.As(e.Err, &x509.CertificateInvalidError{}) || errors.As(e.Err, &alert) && alert.Op == "remote error"
	return class == ErrUnavailable && !rejected
}
