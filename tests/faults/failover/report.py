"""The result of a case, and the table of all results."""
import dataclasses

COLUMNS = {
    "sent": "Sent",
    "acknowledged": "Acknowledged",
    "refused": "Refused",
    "lost": "Lost",
    "duplicated": "Duplicated",
    "leaked": "Refused yet delivered",
    "without_saves": "Seconds without saves",
    "to_first_save": "Seconds from promotion to first save",
}


@dataclasses.dataclass
class Report:
    mode: str
    fault: str
    counts: dict = dataclasses.field(default_factory=dict)
    notes: list = dataclasses.field(default_factory=list)
    failures: list = dataclasses.field(default_factory=list)

    def check(self, holds, failure):
        """Records a failure and lets the case continue, so that one run shows every missed target."""
        if not holds:
            self.failures.append(failure)


def table(reports):
    header = ["Mode", "Fault", *COLUMNS.values(), "Result"]
    rows = [
        [report.mode, report.fault, *(str(report.counts.get(key, "-")) for key in COLUMNS), "FAILED" if report.failures else "ok"]
        for report in reports
    ]
    return "\n".join(f"| {' | '.join(row)} |" for row in [header, ["---"] * len(header), *rows])
