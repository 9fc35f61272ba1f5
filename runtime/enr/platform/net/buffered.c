#include "enr/platform/net/buffered.h"

bool node_buffered_pump(node_Buffered *buffered, size_t max_input)
{
    node_Bytes *input = &buffered->input, *output = &buffered->output;
    if (output->len)
        buffered->sent += node_bytestream_write(buffered->stream, output->data + buffered->sent,
                                                output->len - buffered->sent);
    if (buffered->sent == output->len)
        buffered->sent = output->len = 0;
    while (input->len < max_input) {
        uint8_t part[1 << 14];
        size_t room = max_input - input->len;
        size_t len =
            node_bytestream_read(buffered->stream, part, room < sizeof part ? room : sizeof part);
        if (!len)
            return !node_bytestream_error(buffered->stream) &&
                   !node_bytestream_at_end(buffered->stream);
        node_bytes_append(input, part, len);
    }
    return true;
}

void node_buffered_close(node_Buffered *buffered)
{
    if (buffered->stream)
        node_bytestream_close(buffered->stream);
    node_bytes_free(&buffered->input);
    node_bytes_free(&buffered->output);
    *buffered = (node_Buffered){0};
}
