/* Maps DOL types to the WebAssembly types used for locals and parameters. */
#include "emit/wasm/wasm.h"

BinaryenType wasm_number_type(const WGen *g, HTypeKind k)
{
    switch ((int)k) {
    case HT_UNIT: return g->b->TypeNone();
    case HT_I64:
    case HT_U64: return g->b->TypeInt64();
    case HT_F32: return g->b->TypeFloat32();
    case HT_F64: return g->b->TypeFloat64();
    default: return g->b->TypeInt32(); /* small integers and addresses */
    }
}

BinaryenType wasm_type(const WGen *g, const HType *t)
{
    return wasm_number_type(g, wasm_kind(g, t));
}
