/* A frame is its kind, fuel, numbers and the lengths of its strings, each in 8 bytes, and then the
   strings, each followed by a NUL. */
#include "enr/platform/sandbox/frame.h"

#include <assert.h>

enum {
    WORD = 8,
    NUMBERS_AT = 2 * WORD,
    LENGTHS_AT = NUMBERS_AT + SANDBOX_NUMBERS * WORD,
    HEADER_BYTES = LENGTHS_AT + SANDBOX_STRINGS * WORD
};

const sandbox_HostCall sandbox_host_calls[SANDBOX_HOST_CALLS] = {
#define HOST_CALL(name, parameters, result, capability, fuel) \
    {#name, parameters, result, capability, fuel},
#include "enr/platform/sandbox/host_calls.def"
#undef HOST_CALL
};

uint64_t sandbox_call_fuel(const sandbox_Frame *call)
{
    assert(call->numbers[0] >= 0 && call->numbers[0] < SANDBOX_HOST_CALLS);
    uint64_t fuel = sandbox_host_calls[call->numbers[0]].fuel;
    for (int i = 0; i < SANDBOX_STRINGS; i++)
        fuel += (uint64_t)call->strings[i].len * SANDBOX_FUEL_PER_BYTE;
    return fuel;
}

void sandbox_append_frame(node_Bytes *output, const sandbox_Frame *frame)
{
    uint8_t header[HEADER_BYTES];
    node_store_le(header, frame->kind, WORD);
    node_store_le(header + WORD, frame->fuel, WORD);
    for (int i = 0; i < SANDBOX_NUMBERS; i++)
        node_store_le(header + NUMBERS_AT + i * WORD, (uint64_t)frame->numbers[i], WORD);
    for (int i = 0; i < SANDBOX_STRINGS; i++)
        node_store_le(header + LENGTHS_AT + i * WORD, frame->strings[i].len, WORD);
    node_bytes_append(output, header, sizeof header);
    for (int i = 0; i < SANDBOX_STRINGS; i++) {
        if (frame->strings[i].len)
            node_bytes_append(output, frame->strings[i].data, frame->strings[i].len);
        node_bytes_append(output, "", 1);
    }
}

static void decode(uint8_t *bytes, sandbox_Frame *frame)
{
    char *at = (char *)bytes + HEADER_BYTES;
    frame->kind = node_load_le(bytes, WORD);
    frame->fuel = node_load_le(bytes + WORD, WORD);
    for (int i = 0; i < SANDBOX_NUMBERS; i++)
        frame->numbers[i] = (int64_t)node_load_le(bytes + NUMBERS_AT + i * WORD, WORD);
    for (int i = 0; i < SANDBOX_STRINGS; i++) {
        frame->strings[i] = (dol_String){at, node_load_le(bytes + LENGTHS_AT + i * WORD, WORD)};
        at += frame->strings[i].len;
        *at++ = 0;
    }
}

bool sandbox_take_frame(node_Bytes *input, node_Bytes *storage, sandbox_Frame *frame)
{
    size_t size = HEADER_BYTES + SANDBOX_STRINGS;
    if (input->len < size)
        return false;
    for (int i = 0; i < SANDBOX_STRINGS; i++) {
        uint64_t len = node_load_le(input->data + LENGTHS_AT + i * WORD, WORD);
        if (len > SANDBOX_MAX_FRAME_BYTES - size) {
            *frame = sandbox_message(SANDBOX_LOST, "a frame is too large");
            return true;
        }
        size += len;
    }
    if (input->len < size)
        return false;
    storage->len = 0;
    node_bytes_append(storage, input->data, size);
    node_bytes_consume(input, size);
    decode(storage->data, frame);
    return true;
}
