// Package dwcp is a client for the HTTP API of a dwcp cluster.
package dwcp

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"
)

// Config says how to reach a cluster. The zero value uses the local agent's control socket.
type Config struct {
	// Agents are HOST or HOST:PORT addresses. The client fails over between them.
	Agents []string
	// PKI is the directory with node.pem, node.key and ca.pem, as "dwcp pki issue" writes it.
	PKI string
	// TLS replaces PKI, for certificates from elsewhere.
	TLS *tls.Config
	// Socket is a control socket, in place of Agents.
	Socket string
	// Attempts limits how often a request is sent: 10 by default, and at least once per agent.
	Attempts int
}

// Client is safe for concurrent use.
type Client struct {
	transport *http.Transport
	urls      []string
	current   atomic.Int32
	attempts  int
}

const connectTimeout = 5 * time.Second

// New checks the configuration. It does not connect.
func New(config Config) (*Client, error) {
	dialer := &net.Dialer{Timeout: connectTimeout}
	c := &Client{attempts: config.Attempts, transport: &http.Transport{
		DialContext: dialer.DialContext, TLSClientConfig: config.TLS,
		TLSHandshakeTimeout: connectTimeout, IdleConnTimeout: time.Minute,
	}}
	if c.attempts <= 0 {
		c.attempts = 10
	}
	remote := len(config.Agents) > 0
	if remote != (config.PKI != "" || config.TLS != nil) || remote && config.Socket != "" {
		return nil, errors.New("dwcp: set either Socket, or Agents with PKI or TLS")
	}
	if !remote {
		if config.Socket == "" {
			config.Socket = "/run/dwcp/control.sock"
		}
		c.urls = []string{"http://dwcp"}
		c.transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return dialer.DialContext(ctx, "unix", config.Socket)
		}
		return c, nil
	}
	for _, agent := range config.Agents {
		if agent == "" || strings.ContainsAny(agent, "/ ") {
			return nil, fmt.Errorf("dwcp: invalid agent %q; expected HOST or HOST:PORT", agent)
		}
		if _, _, err := net.SplitHostPort(agent); err != nil {
			agent = net.JoinHostPort(strings.Trim(agent, "[]"), "4700")
		}
		c.urls = append(c.urls, "https://"+agent)
	}
	if config.TLS == nil {
		var err error
		if c.transport.TLSClientConfig, err = loadPKI(config.PKI); err != nil {
			return nil, fmt.Errorf("dwcp: certificates in %s: %w", config.PKI, err)
		}
	}
	return c, nil
}

// Close closes idle connections. Migrations and plans continue.
func (c *Client) Close() { c.transport.CloseIdleConnections() }

// Ptr returns a pointer to value, for optional fields.
func Ptr[T any](value T) *T { return &value }

func loadPKI(directory string) (*tls.Config, error) {
	pem, err := os.ReadFile(filepath.Join(directory, "ca.pem"))
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, errors.New("ca.pem contains no PEM certificate")
	}
	// Read at each handshake, so that a renewal needs no restart.
	load := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		pair, err := tls.LoadX509KeyPair(filepath.Join(directory, "node.pem"), filepath.Join(directory, "node.key"))
		return &pair, err
	}
	_, err = load(nil)
	return &tls.Config{
		RootCAs: roots, GetClientCertificate: load, MinVersion: tls.VersionTLS13, NextProtos: []string{"http/1.1"},
	}, err
}
