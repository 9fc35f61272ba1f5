/* The start of a model file. Byte 0 is the logarithm of the size that its server claims. */
#include "fuzz.h"

#include "enr/workloads/inference/gguf.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char error[GGUF_ERROR_BYTES];
    fleet_model_Shape shape;
    if (size < 2)
        return 0;
    FILE *file = fmemopen((void *)(data + 1), size - 1, "rb");
    gguf_Model *model = gguf_new();
    if (gguf_add_part(model, file, UINT64_C(1) << data[0] % 64, error))
        gguf_measure(model, &shape, error);
    free(model);
    fclose(file);
    return 0;
}
