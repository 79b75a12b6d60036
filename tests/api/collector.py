"""An OTLP/HTTP collector on loopback."""

import http.server
import json
import threading

TRACE, CALLER = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
PARENT = {"traceparent": f"00-{TRACE}-{CALLER}-01"}


def spans_in(body):
    return [span | {"host": group["resource"]["attributes"][1]["value"]["stringValue"]}
            for group in body["resourceSpans"] for span in group["scopeSpans"][0]["spans"]]


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = self.server.status
        self.server.requests.append((self.path, self.headers))
        if status == 200:
            self.server.bodies.append(body)
        self.send_response(status)
        self.end_headers()

    def log_message(self, *_):
        pass


class Collector(http.server.HTTPServer):
    def __init__(self, case, tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.status, self.bodies, self.requests = 200, [], []
        self.url = f"{'https' if tls else 'http'}://localhost:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)

    def spans(self, name=None):
        return [span for body in self.bodies for span in spans_in(body) if name in (None, span["name"])]
