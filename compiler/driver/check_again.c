#include "driver/check_again.h"

#include "driver/pipeline.h"

bool check_again(void *user, const FixedFiles *files, Session **s, const Inputs **in)
{
    Driver *d = user;
    Driver next = {.arena = d->arena, .session = session_new(), .options = d->options};
    Build b = build_start(&next);
    for (uint32_t i = 0; i < files->len; i++)
        session_overlay(next.session, files->data[i].path, files->data[i].text, files->data[i].len);
    bool read = driver_prepare(&next);
    if (read)
        build_check(&b);
    session_free(d->session);
    d->session = next.session;
    d->inputs = next.inputs;
    out_free(&next.err);
    *s = d->session;
    *in = &d->inputs;
    return read;
}
