"""An agent of the tests' own, which answers by what it is asked."""

from __future__ import annotations

import json
import socket
import threading
from pathlib import Path


class Agent:
    """Answers by what it is asked: {"GET /v1/x": object, or (HTTP status, object), or a list of them in turn}.

    Of the control protocol's answers `then` is an event that follows, or a list of them; a text is sent as it is. After one with
    `stays` more may be asked. A function is called in the place of an answer, and there is none.
    """

    def __init__(self, path: Path, answers: dict) -> None:
        self.answers = {what: list(said) if isinstance(said, list) else [said] for what, said in answers.items()}
        self.asked: list = []
        self.listener = socket.socket(socket.AF_UNIX)
        self.listener.bind(str(path))
        self.listener.listen()
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def serve(self) -> None:
        while True:
            try:
                client = self.listener.accept()[0]
            except OSError:
                return
            threading.Thread(target=self.talk, args=(client,), daemon=True).start()

    def talk(self, client: socket.socket) -> None:
        with client, client.makefile("rwb") as stream:
            while self.answer(stream):
                stream.flush()

    def answer(self, stream) -> bool:
        """Whether more may be asked on this connection."""
        first = stream.readline().decode()
        if first.startswith("{"):  # the control protocol
            request = json.loads(first)
            self.asked.append({key: value for key, value in request.items() if key not in ("dwcp", "id")})
            said = self.next_of(request["do"])
            if callable(said):
                return said()
            said = {"dwcp": 1, "id": request["id"], "ok": True, **said}
            news, stays = said.pop("then", []), said.pop("stays", False)  # news of what is followed
            lines = (said, *(news if isinstance(news, list) else [news]))
            stream.write(b"".join((line if isinstance(line, str) else json.dumps(line)).encode() + b"\n" for line in lines))
            return stays or not said["ok"]
        if not first:
            return False
        length = 0
        while (line := stream.readline().strip()):
            if line.lower().startswith(b"content-length:"):
                length = int(line.split(b":")[1])
        body = stream.read(length)
        what = first.rsplit(" ", 1)[0]
        self.asked.append((what, json.loads(body)) if body else what)
        said = self.next_of(what)
        if callable(said):
            return said()
        status, answer = said if isinstance(said, tuple) else (200, said)
        if answer is not None:  # else it goes away
            text = json.dumps(answer).encode()
            stream.write(f"HTTP/1.1 {status} x\r\nConnection: close\r\nContent-Length: {len(text)}\r\n\r\n".encode() + text)
        return False

    def next_of(self, what: str):
        said = self.answers.get(what, [{}])
        return said.pop(0) if len(said) > 1 else said[0]

    def end(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()
