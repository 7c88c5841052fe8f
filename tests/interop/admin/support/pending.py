"""An HTTP request whose body arrives late."""
import json
import socket

from meerkat_tests import http


def post_after(event, port, path, headers, body):
    """Sends the body after `event`, and returns the status. The server asks for the body once it has authenticated."""
    body = json.dumps(body).encode()
    headers = {"Host": "localhost", **headers, "Content-Type": "application/json", "Content-Length": len(body),
               "Expect": "100-continue"}
    head = f"POST {path} HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    with socket.create_connection(("127.0.0.1", port), http.TIMEOUT) as connection, connection.makefile("rb") as lines:
        connection.sendall(head.encode() + b"\r\n")
        assert (lines.readline().split()[1], lines.readline()) == (b"100", b"\r\n")
        event()
        connection.sendall(body)
        return int(lines.readline().split()[1])
