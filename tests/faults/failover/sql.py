"""PostgreSQL's simple query protocol with trust authentication. Starting psql for each poll would be too slow."""
import asyncio
import struct


class SqlError(Exception):
    """The server refused the connection or the statement."""


async def query(address, statement, database="postgres", seconds=40):
    """Runs a statement as the superuser on a new connection. Returns the first column of each row as text."""
    async with asyncio.timeout(seconds):
        reader, writer = await asyncio.open_connection(address, 5432)
        try:
            writer.write(_frame(struct.pack("!I", 3 << 16) + f"user\0postgres\0database\0{database}\0\0".encode()))
            await _read_rows(reader)
            writer.write(b"Q" + _frame(f"{statement}\0".encode()))
            rows = await _read_rows(reader)
            writer.write(b"X" + _frame(b""))
            return rows
        except asyncio.IncompleteReadError as error:
            raise SqlError("the server closed the connection") from error
        finally:
            writer.close()


def _frame(content):
    return struct.pack("!I", len(content) + 4) + content


async def _read_rows(reader):
    rows = []
    while True:
        kind, length = struct.unpack("!cI", await reader.readexactly(5))
        content = await reader.readexactly(length - 4)
        if kind == b"Z":
            return rows
        if kind == b"E":
            raise SqlError(content.replace(b"\0", b" ").decode())
        if kind == b"D":
            (size,) = struct.unpack_from("!i", content, 2)
            rows.append(content[6:6 + size].decode() if size >= 0 else None)
