"""An object store on loopback with the dialects of S3, Google and Azure. It checks V4 signatures, and can fail.

Like a bucket with Object Lock, it keeps all versions, and takes no upload without a checksum.
"""

import base64
import hashlib
import hmac
import http.server
import re
import ssl
import subprocess
import threading
import time
import urllib.parse

SECRET, SAS = "test/secret+key", "sv=2021-08-06&sig=a%2Bb"
CREDENTIALS = (f"[default]\naws_access_key_id = test\naws_secret_access_key = {SECRET}\naws_session_token = token\n"
               f"export GS_ACCESS_KEY_ID=test\nGS_SECRET_ACCESS_KEY='{SECRET}'\n"
               f"AZURE_STORAGE_ACCOUNT=test\nAZURE_STORAGE_SAS_TOKEN=\"?{SAS}\"\n")
URLS = ("s3://box/s3", "gs://box/gs", "az://box/az")
PAGE_SIZE = 3


def error(status, code):
    return status, f"<Error><Code>{code}</Code></Error>".encode()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def log_message(self, *_):
        pass

    def is_signed(self, path, query, body):
        found = re.fullmatch(r"(\w+)-HMAC-SHA256 Credential=test/(\S+), SignedHeaders=(\S+), Signature=(\w+)",
                             self.headers.get("Authorization", ""))
        if not found:
            return self.path.endswith(SAS)
        scheme, scope, names, signature = found.groups()
        canonical = [self.command, path, urllib.parse.urlencode(sorted(query.items()), quote_via=urllib.parse.quote),
                     *(f"{name}:{self.headers[name]}" for name in names.split(";")), "", names,
                     hashlib.sha256(body).hexdigest()]
        text = "\n".join([f"{scheme}-HMAC-SHA256", self.headers["x-goog-date" if scheme == "GOOG4" else "x-amz-date"],
                          scope, hashlib.sha256("\n".join(canonical).encode()).hexdigest()])
        key = (scheme + SECRET).encode()
        for part in (*scope.split("/"), text):
            key = hmac.digest(key, part.encode(), "sha256")
        return key.hex() == signature

    def listing(self, query):
        start = query.get("marker", query.get("continuation-token", "")).removeprefix("+=")
        keys = sorted(key for key in list(self.server.objects) if key.startswith(query["prefix"]) and key >= start)
        if "delimiter" in query:
            depth = query["prefix"].count("/") + 1
            keys = sorted({"".join(re.findall("[^/]+/?", key)[:depth]) for key in keys})
        token = "".join("+=" + key for key in keys[PAGE_SIZE:PAGE_SIZE + 1])
        if "comp" in query:
            blobs = "".join(f"<BlobPrefix><Name>{key}</Name></BlobPrefix>" if key.endswith("/") else
                            f"<Blob><Name>{key}</Name></Blob>" for key in keys[:PAGE_SIZE])
            return f"<EnumerationResults><Blobs>{blobs}</Blobs><NextMarker>{token}</NextMarker></EnumerationResults>"
        contents = "".join(f"<CommonPrefixes><Prefix>{key}</Prefix></CommonPrefixes>" if key.endswith("/") else
                           f"<Contents><Key>{key}</Key></Contents>" for key in keys[:PAGE_SIZE])
        return (f"<ListBucketResult>{contents}<IsTruncated>{str(bool(token)).lower()}</IsTruncated>"
                f"<NextContinuationToken>{token}</NextContinuationToken></ListBucketResult>")

    def versions(self, prefix):
        entries = ""
        for number, (key, data, written) in reversed(list(enumerate(self.server.versions))):
            kind = "DeleteMarker" if data is None else "Version"
            if key.startswith(prefix):
                entries += (f"<{kind}><Key>{key}</Key><VersionId>{number}</VersionId><LastModified>"
                            f"{time.strftime('%FT%T.000Z', time.gmtime(written))}</LastModified></{kind}>")
        return f"<ListVersionsResult>{entries}</ListVersionsResult>"

    def execute(self, key, query, body):
        objects, azure = self.server.objects, "sig" in query
        if "prefix" in query and key == "":
            return 200, (self.versions(query["prefix"]) if "versions" in query else self.listing(query)).encode()
        if self.command == "PUT":
            if self.headers["Content-MD5"] != base64.b64encode(hashlib.md5(body).digest()).decode():
                return error(400, "InvalidRequest")
            condition = "x-goog-if-generation-match" if "x-goog-date" in self.headers else "If-None-Match"
            if condition in self.headers and self.server.conditional_write_error:
                return self.server.conditional_write_error
            if key in objects and condition in self.headers and self.server.honours_conditions:
                return error(409, "BlobAlreadyExists") if azure else error(412, "PreconditionFailed")
            objects[key] = body
            self.server.versions.append((key, body, time.time()))
            return 200, b""
        data = objects.pop(key, None) if self.command == "DELETE" else objects.get(key)
        if self.command == "DELETE":
            self.server.versions.append((key, None, time.time()))
        if "versionId" in query:
            data = self.server.versions[int(query["versionId"])][1]
        if data is None:
            return error(404, "BlobNotFound" if azure else "NoSuchKey")
        if "Range" in self.headers:
            first, last = map(int, re.findall(r"\d+", self.headers["Range"]))
            return (206, data[first:last + 1]) if first < len(data) else error(416, "InvalidRange")
        return 200, data if self.command == "GET" else b""

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)  # absolute if the mock is also the client's proxy
        path, query = url.path, dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        resource = "/box" + path if self.headers["Host"] == self.server.virtual_host else path
        key = resource.removeprefix("/box").removeprefix("/")
        self.server.requests.append((self.headers["Host"], self.headers.get("Authorization", "")))
        fault = self.server.fault(self.command, key)
        size = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(size // 2 if fault == "cut request" else size)
        headers = ""
        if isinstance(fault, tuple):  # a status, a body, and header lines
            status, reply, *lines = fault
            headers = "".join(line + "\r\n" for line in lines)
        elif not resource.startswith("/box"):
            status, reply = error(404, "NoSuchBucket")
        elif fault == "deny" or not self.is_signed(path, query, body):
            status, reply = error(403, "AccessDenied")
        elif fault in ("throttle", "cut request"):
            status, reply = error(503, "SlowDown")
        else:
            status, reply = self.execute(key, query, body)
        response = f"HTTP/1.1 {status} -\r\n{headers}Content-Length: {len(reply)}\r\n\r\n".encode() + reply
        sent = {"cut request": 0, "cut headers": response.index(b"Length"), "cut response": len(reply) // 2}
        self.close_connection = fault in sent
        self.wfile.write(response[:sent.get(fault)])

    do_PUT = do_DELETE = do_GET


class MockBucket(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, case, tls=False):
        super().__init__(("127.0.0.1", 0), Handler)
        self.objects, self.honours_conditions = {}, True
        self.versions, self.requests, self.virtual_host = [], [], None
        self.conditional_write_error = None
        self.fault = lambda method, key: None
        self.settings = {"endpoint": f"http://127.0.0.1:{self.server_port}"}
        for name, text in ("key_file", "5a" * 32), ("credentials_file", CREDENTIALS):
            (case.folder / name).touch(0o600)
            (case.folder / name).write_text(text)
            self.settings[name] = str(case.folder / name)
        if tls:
            self.use_tls(case.folder / "bucket.pem", case.folder / "bucket.key")
        threading.Thread(target=self.serve_forever, daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)

    def use_tls(self, certificate, key):
        subprocess.run([*"openssl req -x509 -newkey ed25519 -nodes -subj /CN=mock".split(), "-addext",
                        "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key], check=True,
                       capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.settings.update(endpoint=f"https://127.0.0.1:{self.server_port}", authorities=str(certificate))

    def handle_error(self, *_):
        """Killed agents reset their connections."""

    def keys(self, part):
        return sorted(key for key in list(self.objects) if part in key)

    def configure(self, case, host):
        case.order(f"kill {host}")
        with open(case.folder / f"c/{host}/agent.yaml", "a") as file:
            print("buckets:", {url[:2]: {"url": url, **self.settings} for url in URLS}, file=file)
        case.order(f"start {host}")
