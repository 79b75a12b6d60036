// dwcp-controller runs the custom resources Migration and Evacuation on a dwcp cluster.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"net/http"
	"os/signal"
	"strings"
	"syscall"
	"time"

	dwcp "dwcp.internal/sdk"
)

const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount/"

func main() {
	agents := flag.String("agents", "", "dwcp agents as HOST[:PORT], separated by commas")
	pki := flag.String("pki", "/etc/dwcp/pki", "directory with an operator's node.pem, node.key and ca.pem")
	server := flag.String("api-server", "https://kubernetes.default.svc", "URL of the Kubernetes API")
	token := flag.String("token-file", serviceAccount+"token", "bearer token for the Kubernetes API")
	authority := flag.String("ca-file", serviceAccount+"ca.crt", "CA certificate of the Kubernetes API")
	probes := flag.String("probes", "", "ADDRESS:PORT for /livez and /readyz; by default none")
	flag.Parse()

	// The next pass retries, so one unreachable host does not hold up other resources.
	cluster, err := dwcp.New(dwcp.Config{Agents: strings.Split(*agents, ","), PKI: *pki, Attempts: 2})
	if err != nil {
		log.Fatal(err)
	}
	api, err := newKubernetes(*server, *token, *authority)
	if err != nil {
		log.Fatal(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	state := &health{loops: map[string]progress{}}
	for _, plural := range []string{"migrations", "evacuations"} {
		state.report(plural, errors.New("not listed yet"))
	}
	if *probes != "" {
		server := http.Server{Addr: *probes, Handler: state, ReadHeaderTimeout: 5 * time.Second}
		go func() { log.Fatal(server.ListenAndServe()) }()
	}
	go controller{api, "migrations", migrations{cluster}, state}.run(ctx)
	controller{api, "evacuations", evacuations{cluster}, state}.run(ctx)
}
