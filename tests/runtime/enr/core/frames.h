/* Builds frames by hand, for the tests that play a node's peer. */
#ifndef TESTS_ENR_CORE_FRAMES_H
#define TESTS_ENR_CORE_FRAMES_H

#include "enr/core/inner.h"

typedef struct Framing {
    const core_Channel *channel;
    dol_String from, to;
    const void *message;
    dol_String frame;
} Framing;

static inline void make_frame(dol_Context *ctx, void *data)
{
    Framing *f = data;
    f->frame = core_make_frame(ctx, f->channel, f->from, f->to, f->message, UINT8_MAX);
}

/* Packs a value of the channel's message_type into a frame, without signing it. The result is valid
   until the next call on the core, and empty on failure. */
static inline dol_String pack_frame(core_Context *core, core_ChannelId channel, dol_String from,
                                    dol_String to, const void *message)
{
    Framing framing = {core_channel(channel), from, to, message, {NULL, 0}};
    dol_context_reset(core->ctx);
    dol_call(core->ctx, NULL, make_frame, &framing);
    return framing.frame;
}

#endif
