"""Clients that fill a screen, each in a tmux of its own."""
import asyncio
import os
import shutil
import subprocess

PATIENCE = 30


class Screen:
    def __init__(self, folder):
        self.folder = folder

    def _start(self, command):
        environment = f"HOME={self.folder} XDG_CONFIG_HOME= XDG_DATA_HOME= LC_ALL=C.UTF-8"
        # In the foreground of its own server, which ends with it.
        self._tmux("-f", "/dev/null", "new-session", "-d", "-x", "150", "-y", "50", f"env {environment} {command}")

    def _tmux(self, *arguments):
        run = subprocess.run(["tmux", "-S", self.folder / "tmux", *arguments], capture_output=True, text=True,
                             timeout=PATIENCE)
        assert run.returncode == 0, f"tmux {arguments[0]}: {run.stderr}"
        return run.stdout

    def type(self, line):
        self._tmux("send-keys", "-l", line)
        self._tmux("send-keys", "Enter")

    def screen(self):
        return self._tmux("capture-pane", "-p")

    async def shows(self, text, is_there=True, any_case=False):
        until = asyncio.get_running_loop().time() + PATIENCE
        while (text in (self.screen().lower() if any_case else self.screen())) != is_there:
            if asyncio.get_running_loop().time() > until:
                raise AssertionError(f"{type(self).__name__} does not show {text!r} but\n{self.screen()}")
            await asyncio.sleep(0.1)

    def end(self):
        subprocess.run(["tmux", "-S", self.folder / "tmux", "kill-server"], capture_output=True, timeout=PATIENCE)


class Profanity(Screen):
    async def log_in(self, server, account):
        trusted = self.folder / "trusted"
        trusted.mkdir()
        shutil.copy(server.certificates.ca, trusted / "ca.pem")
        subprocess.run(["openssl", "rehash", trusted], check=True, capture_output=True, timeout=PATIENCE)
        settings = self.folder / ".config" / "profanity"
        settings.mkdir(parents=True)
        (settings / "profrc").write_text(f"[connection]\ntls.certpath={trusted}\n[ui]\nsplash=false\n")
        self._start("profanity")
        await self.shows("Profanity")
        self.type(f"/connect {account.jid} server {server.address} port {server.starttls} tls force")
        await self.shows("Enter password")
        self.type(account.password)
        await self.shows("logged in successfully")


class Poezio(Screen):
    async def log_in(self, server, account):
        (self.folder / "poezio.cfg").write_text(
            f"[Poezio]\njid = {account.jid}\npassword = {account.password}\ncustom_host = {server.address}\n"
            f"custom_port = {server.starttls}\nca_cert_path = {shutil.copy(server.certificates.ca, self.folder)}\nrooms =\n")
        as_user = ""
        if os.geteuid() == 0:
            # It does not run as root.
            subprocess.run(["chown", "-R", "nobody", self.folder], check=True)
            as_user = "setpriv --reuid nobody --regid nogroup --clear-groups"
        self._start(f"{as_user} poezio -f {self.folder}/poezio.cfg")
        await self.shows("Your JID is")

    async def enter(self, line):
        """Keys that come together are taken for something pasted: the first opens its input, and the last ends it."""
        self._tmux("send-keys", "-l", line[0])
        await self.shows("Enter commands with", is_there=False)
        self._tmux("send-keys", "-l", line[1:])
        await self.shows(line)
        self._tmux("send-keys", "Enter")
