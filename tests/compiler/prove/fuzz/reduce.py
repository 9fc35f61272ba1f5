"""Shrinks a module while a finding persists."""


def spans(lines):
    """Yields the ranges of lines that have balanced braces: statements and declarations."""
    for start in range(len(lines) - 1, 0, -1):
        depth = 0
        for end in range(start, len(lines)):
            depth += lines[end].count("{") - lines[end].count("}")
            is_signature = "fun " in lines[start] and "extern" not in lines[start] and not any(
                "{" in line for line in lines[start:end + 1])
            if depth < 0:
                break
            if depth == 0 and not is_signature:
                yield start, end + 1
                break


def reduce(module, persists):
    """Returns a module with fewer runs and lines for which `persists` is still true."""
    for run in module.runs:
        if persists(module._replace(runs=[run])):
            module = module._replace(runs=[run])
            break
    limit, has_shrunk = len(module.lines), False
    while True:
        span = next((s for s in spans(module.lines) if s[0] < limit), None)
        if not span and not has_shrunk:
            return module
        if not span:
            limit, has_shrunk = len(module.lines), False
            continue
        limit = span[0]
        smaller = module._replace(lines=module.lines[:span[0]] + module.lines[span[1]:])
        if persists(smaller):
            module, has_shrunk = smaller, True
