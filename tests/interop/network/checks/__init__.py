"""A check is a coroutine that asserts, and may give a line for the report."""
ALL = []


def short(check):
    ALL.append((check, False))
    return check


def long(check):
    """Only in the long form."""
    ALL.append((check, True))
    return check
