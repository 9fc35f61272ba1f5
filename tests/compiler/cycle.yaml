args: &a [*a]
