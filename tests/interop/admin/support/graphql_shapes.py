"""Describes a GraphQL schema by its names and types alone, with one line for each field, enum and union."""
import graphql


def roots(schema):
    """Returns the root types by the kind of their operations."""
    kinds = {"query": schema.query_type, "mutation": schema.mutation_type, "subscription": schema.subscription_type}
    return {kind: root for kind, root in kinds.items() if root}


def shapes(schema):
    """Returns the set of lines for each category, with all the types that the category uses."""
    by_category = {}
    for root in roots(schema).values():
        for name, field in root.fields.items():
            _add_field(by_category.setdefault(name, set()), root, name, field)
    return by_category


def _add_field(lines, parent, name, field):
    arguments = getattr(field, "args", {})
    listed = ", ".join(f"{key} {_type(argument)}" for key, argument in sorted(arguments.items()))
    line = f"{parent.name}.{name}{f'({listed})' if listed else ''} {_type(field)}"
    if line not in lines:
        lines.add(line)
        for used in (field, *arguments.values()):
            _add_type(lines, graphql.get_named_type(used.type))


def _add_type(lines, named):
    if graphql.is_enum_type(named):
        lines.add(f"{named.name} = {' '.join(sorted(named.values))}")
    elif graphql.is_union_type(named):
        lines.add(f"{named.name} = {' | '.join(sorted(member.name for member in named.types))}")
        for member in named.types:
            _add_type(lines, member)
    for name, field in getattr(named, "fields", {}).items():
        _add_field(lines, named, name, field)


def _type(field):
    default = getattr(field, "default", None)
    return f"{field.type}={graphql.print_ast(default.literal)}" if default else str(field.type)


def read(path):
    """Reads a file with the lines of each category below `[CATEGORY]`."""
    by_category = {}
    for line in path.read_text().splitlines():
        if line.startswith("["):
            lines = by_category.setdefault(line.strip("[]"), set())
        elif line and not line.startswith("#"):
            lines.add(line)
    return by_category
