#include "driver/pipeline.h"

#include "breaking/breaking.h"

/* Checks the old or new version of the specification at `path`, in the session that both versions
   share. Returns NULL after errors. */
static Program *side(Driver *d, const char *path)
{
    Driver one = *d;
    one.options.args.data = &path;
    one.options.args.len = one.options.args.cap = 1;
    Build b = build_start(&one);
    b.want_refs = true; /* the prover needs them */
    bool good = driver_prepare(&one) && build_check(&b);
    d->misused = one.misused;
    d->err = one.err;
    return good ? b.program : NULL;
}

static unsigned checked_parties(const Options *o)
{
    unsigned checked = BREAKS_ANYTHING;
    for (uint32_t i = 0; i < o->given[OPT_IGNORE].values.len; i++)
        checked &= ~(unsigned)breakage_named(o->given[OPT_IGNORE].values.data[i]);
    return checked;
}

int cmd_BREAKING(Driver *d)
{
    if (d->options.args.len != 2)
        return driver_error(d, "breaking needs two versions of the specifications: OLD NEW");
    timing_start(d);
    const char *const *args = d->options.args.data;
    Program *before = side(d, args[0]);
    Program *after = d->misused ? NULL : side(d, args[1]);
    session_stage(d->session, "compare");
    if (before && after)
        breaking_compare(d->session, before, after, checked_parties(&d->options));
    timing_report(d);
    return driver_report(d);
}
