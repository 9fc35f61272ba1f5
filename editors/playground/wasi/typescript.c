/* Replaces the WebAssembly target, which needs Binaryen, by one that writes only NAME.d.ts. */
#include "emit/wasm/api.h"

bool emit_wasm(HProgram *p, const EmitOptions *o, EmitFiles *files)
{
    Map hosts = {0};
    EmitFiles all = {0};
    for (uint32_t i = 0; i < p->hosts.len; i++)
        map_put(p->arena, &hosts, map_key(p->hosts.data[i]), p->hosts.data[i]);
    wasm_dts((WApi){p, o, &hosts}, emit_name(o, "module"), &all);
    vec_push(p->arena, files, all.data[0]);
    return true;
}
