"""The health check of the client port: telnet sends one byte for Ctrl-D, and scripts know the answer to the byte."""
import re
import socket

PATIENCE = 30
ANSWER = re.compile(
    rb"<\?xml version='1\.0'\?><stream:stream xmlns='jabber:client' xmlns:stream='http://etherx\.jabber\.org/streams' "
    rb"id='(\d+)' from='localhost' version='1\.0'><stream:error>"
    rb"<xml-not-well-formed xmlns='urn:ietf:params:xml:ns:xmpp-streams'/></stream:error></stream:stream>")


def check_control_d(address, port=5222):
    """Gives the answer, which is the known one; the server closes after it."""
    with socket.create_connection((address, port), PATIENCE) as connection:
        connection.sendall(b"\x04")
        answer = b"".join(iter(lambda: connection.recv(4096), b""))
    assert ANSWER.fullmatch(answer), f"Ctrl-D gets {answer!r}"
    return answer.decode()
