"""HTTP requests to etcd, Patroni and Meerkat's listeners."""
import asyncio


async def request(address, port, path, method="GET", body="", seconds=20, headers=None):
    """Returns the status and the body; the status is 0 if the server did not answer."""
    writer, headers = None, headers or {"Content-Type": "application/x-www-form-urlencoded"}
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    try:
        async with asyncio.timeout(seconds):
            reader, writer = await asyncio.open_connection(address, port)
            writer.write(f"{method} {path} HTTP/1.0\r\nHost: {address}\r\nContent-Length: {len(body)}\r\n"
                         f"{lines}\r\n{body}".encode())
            head, _, text = (await reader.read()).decode().partition("\r\n\r\n")
            return (int(head.split()[1]), text) if head else (0, "")
    except OSError:
        return 0, ""
    finally:
        if writer:
            writer.close()
