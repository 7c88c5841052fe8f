"""An account that was imported from another server. `imported_data.rs` checks it."""

# An ID of Prosody, which needs the index, and one each of ejabberd and MongooseIM, which contain their time.
MESSAGES = [
    ("0b7f6c1e-5d52-4d0c-9a53-7f1d3c2b8e41", "2026-11-01T10:00:00Z"),
    ("1793527260000123", "2026-11-01T10:01:00Z"),
    ("CNPK3R6RC001", "2026-11-01T10:02:00Z"),
    ("last", "2026-11-01T10:03:00Z"),
]


def before_first_start(server):
    results = "".join(
        f"<result xmlns='urn:xmpp:mam:2' id='{archive_id}'><forwarded xmlns='urn:xmpp:forward:0'>"
        f"<delay xmlns='urn:xmpp:delay' stamp='{stamp}'/>"
        "<message xmlns='jabber:client' from='balthasar@mantua.example/road' to='apothecary@localhost' type='chat'>"
        "<body>News from Verona</body></message></forwarded></result>"
        for archive_id, stamp in MESSAGES
    )
    export = server.folder / "export.xml"
    export.write_text(
        "<server-data xmlns='urn:xmpp:pie:0'><host jid='localhost'><user name='apothecary' password='secret'>"
        f"<archive xmlns='urn:xmpp:pie:0#mam'>{results}</archive></user></host></server-data>"
    )
    report = server.call("import", "xep-0227", str(export), "--finish")
    assert report["finished"], report
