"""A check is a coroutine that asserts, and may give a line for the report."""
ALL = []
BY_NAME = []


def short(check):
    ALL.append((check, False))
    return check


def long(check):
    """Only in the long form."""
    ALL.append((check, True))
    return check


def by_name(check):
    """Only if it is named: another part of the tests runs it, and provides what it needs."""
    BY_NAME.append(check)
    return check
