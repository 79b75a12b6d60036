package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

const (
	group     = "dwcp.internal"
	groupPath = "/apis/" + group + "/v1alpha1/"
	pageSize  = 200
)

// kubernetes is the part of the Kubernetes API that the controller needs: list, watch and patch in one group, and events.
type kubernetes struct {
	client         http.Client
	url, tokenFile string
}

func newKubernetes(server, tokenFile, caFile string) (*kubernetes, error) {
	pem, err := os.ReadFile(caFile)
	if err != nil {
		return nil, fmt.Errorf("%w; outside a pod, set -api-server, -token-file and -ca-file", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s contains no PEM certificate", caFile)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	return &kubernetes{
		client:    http.Client{Transport: transport, Timeout: 2 * idleInterval},
		url:       strings.TrimSuffix(server, "/"),
		tokenFile: tokenFile,
	}, nil
}

// send decodes the first JSON value of the response into result.
func (k *kubernetes) send(ctx context.Context, method, path string, body []byte, result any) error {
	token, err := os.ReadFile(k.tokenFile) // the kubelet rotates it
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, method, k.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := k.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		text, _ := io.ReadAll(io.LimitReader(response.Body, 1024))
		return fmt.Errorf("%s %s: %s: %s", method, request.URL, response.Status, bytes.TrimSpace(text))
	}
	return json.NewDecoder(response.Body).Decode(result)
}

func (k *kubernetes) list(ctx context.Context, plural string) (items []*resource, version string, err error) {
	for next := ""; ; {
		var page struct {
			Metadata struct{ ResourceVersion, Continue string }
			Items    []*resource
		}
		path := fmt.Sprintf("%s%s?limit=%d&continue=%s", groupPath, plural, pageSize, url.QueryEscape(next))
		if err := k.send(ctx, http.MethodGet, path, nil, &page); err != nil {
			return nil, "", err
		}
		items = append(items, page.Items...)
		if next = page.Metadata.Continue; next == "" {
			return items, page.Metadata.ResourceVersion, nil
		}
	}
}

// recordEvent tells of the resource's new phase. Events of cluster-scoped resources are in the namespace default.
func (k *kubernetes) recordEvent(ctx context.Context, r *resource) error {
	kind, message := "Normal", strings.TrimSpace(r.Status.Phase+" "+r.Status.ID)
	for _, one := range r.Status.Conditions {
		if one.Type == "Failed" {
			kind, message = "Warning", one.Message
		}
	}
	event, err := json.Marshal(map[string]any{
		"metadata": map[string]string{"generateName": r.Metadata.Name + "-"},
		"involvedObject": map[string]string{
			"apiVersion": group + "/v1alpha1", "kind": r.Kind, "name": r.Metadata.Name, "uid": r.Metadata.UID,
		},
		"type": kind, "reason": r.Status.Phase, "message": message, "count": 1,
		"source": map[string]string{"component": "dwcp-controller"}, "firstTimestamp": now(), "lastTimestamp": now(),
	})
	if err != nil {
		return err
	}
	return k.send(ctx, http.MethodPost, "/api/v1/namespaces/default/events", event, &struct{}{})
}

// awaitChange returns when a resource changes after version, or after limit.
func (k *kubernetes) awaitChange(ctx context.Context, plural, version string, limit time.Duration) error {
	path := fmt.Sprintf("%s?watch=1&resourceVersion=%s&timeoutSeconds=%.0f", plural, version, limit.Seconds())
	if err := k.send(ctx, http.MethodGet, groupPath+path, nil, &struct{}{}); err != io.EOF {
		return err
	}
	return nil
}

// save writes the finalizers, or with the subresource "/status" the status. It fails if r has changed since it was read.
func (k *kubernetes) save(ctx context.Context, plural string, r *resource, subresource string) error {
	metadata := map[string]any{"resourceVersion": r.Metadata.ResourceVersion, "finalizers": r.Metadata.Finalizers}
	patch, err := json.Marshal(map[string]any{"metadata": metadata, "status": r.Status})
	if err != nil {
		return err
	}
	return k.send(ctx, http.MethodPatch, groupPath+plural+"/"+r.Metadata.Name+subresource, patch, r)
}
