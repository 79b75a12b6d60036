"""Delays one kind of call on its way to a host's libvirtd, so that a case can act just before libvirt handles it."""
import contextlib
import os
import socket
import struct
import threading

CONFIRM3_PARAMS = 307
CALL = struct.Struct(">12xI12xI")  # the header's procedure, and the length of the first argument: a domain's name


def relay(source, sink, procedure=None, around=None):
    """A client that waits for each reply sends a call in one piece."""
    with contextlib.suppress(OSError):
        while True:
            data, descriptors, _, _ = socket.recv_fds(source, 1 << 16, 4)
            if not data:
                break
            called, length = CALL.unpack_from(data.ljust(CALL.size))
            with around(data[CALL.size:][:length].decode()) if called == procedure else contextlib.nullcontext():
                sink.sendall(data[:-1] if descriptors else data)
                if descriptors:  # libvirt expects them with a byte of their own
                    socket.send_fds(sink, [data[-1:]], descriptors)
            for descriptor in descriptors:
                os.close(descriptor)
    with contextlib.suppress(OSError):
        sink.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def around_call(host, procedure, around):
    """Forwards such calls inside the context around(domain name), on connections that open meanwhile."""
    usual, moved = host.path("/run/libvirt/libvirt-sock"), host.path("/run/libvirt/proxied-sock")

    def accept():
        with contextlib.suppress(OSError):
            while True:
                client, daemon = listener.accept()[0], socket.socket(socket.AF_UNIX)
                daemon.connect(str(moved))
                threading.Thread(target=relay, args=(client, daemon, procedure, around), daemon=True).start()
                threading.Thread(target=relay, args=(daemon, client), daemon=True).start()

    usual.rename(moved)
    with socket.socket(socket.AF_UNIX) as listener:
        try:
            listener.bind(str(usual))
            listener.listen()
            threading.Thread(target=accept, daemon=True).start()
            yield
        finally:
            moved.rename(usual)
            listener.shutdown(socket.SHUT_RDWR)
