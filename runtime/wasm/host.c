/* The host interface of libdol inside a WebAssembly module: the single context, the allocator, and
   the functions that the host calls. This directory and libdol are linked into a module, to which
   the back end adds the program's functions and data.

   The program's static data starts at __heap_base, and the real heap follows it. The back end
   therefore initialises dol_wasm_heap with the end of that data. */
#include "module.h"

enum { PAGE = 65536 };

/* ---- memory: blocks of fixed sizes, with a free list for each size */

char *dol_wasm_heap; /* the start of unallocated memory; the back end sets its initial value */
static dol_Free *waiting[DOL_SIZE_CLASSES];

static void *take(void *user, size_t size)
{
    (void)user;
    if (size > INT32_MAX)
        return NULL;
    size_t room;
    unsigned class = dol_size_class(size, &room);
    dol_Free *block = waiting[class];
    if (block) {
        waiting[class] = block->next;
        return block;
    }
    size_t end = (size_t)__builtin_wasm_memory_size(0) * PAGE;
    if (room > end - (size_t)dol_wasm_heap) {
        size_t more = (room - (end - (size_t)dol_wasm_heap) + PAGE - 1) / PAGE;
        if (__builtin_wasm_memory_grow(0, more) == SIZE_MAX)
            return NULL;
    }
    void *fresh = dol_wasm_heap;
    dol_wasm_heap += room;
    return fresh;
}

static void give(void *user, void *block, size_t size)
{
    (void)user;
    size_t room;
    unsigned class = dol_size_class(size, &room);
    *(dol_Free *)block = (dol_Free){waiting[class]};
    waiting[class] = block;
}

/* ---- the context */

/* The back end initialises the member `hosts`, so that a module needs no start function. */
dol_Inner dol_wasm_inner = {.memory = {take, give, NULL},
                            .cache.memory = {take, give, NULL},
                            .region = &dol_wasm_inner.temporary,
                            .last_change = SIZE_MAX};
dol_Context dol_wasm_context = {.serial = DOL_FIRST_SERIAL,
                                .floor = DOL_FIRST_SERIAL,
                                .depth_limit = DOL_CALLS_DEEP,
                                .inner = &dol_wasm_inner,
                                .max_growth = DOL_REUSE_AFTER - 1};

extern unsigned char __global_base; /* the shadow stack begins here and grows downwards */

/* Returns to the host with a WebAssembly trap, after resetting the shadow stack pointer. A trap
   unwinds every frame back to the host, so the whole shadow stack becomes free. */
_Noreturn void dol_wasm_leave(void)
{
    __asm__ volatile("local.get %0\n\tglobal.set __stack_pointer" : : "r"(&__global_base));
    __builtin_trap();
}

/* ---- functions for the host: wrappers around libdol that use the single context */

typedef struct Allocation {
    size_t size;
    void *block;
} Allocation;

static void allocate(dol_Context *ctx, void *data)
{
    Allocation *a = data;
    a->block = dol_alloc(ctx, a->size);
}

/* Allocates memory that is valid until dol_reset. Running out of memory can be reported as a normal
   trap only inside a DOL call. If no call is running and the allocation may need a new chunk, it is
   therefore wrapped in dol_protect. */
void *dol_wasm_alloc(size_t size)
{
    Allocation a = {size, NULL};
    if (CTX->inner->call || size <= (size_t)(CTX->end - CTX->next) / 2)
        allocate(CTX, &a);
    else
        dol_protect(CTX, NULL, allocate, &a);
    return a.block;
}

/* Returns the items of a list as one array. */
const void *dol_wasm_flat(const void *list, size_t size)
{
    return dol_flat(CTX, dol_list_load(list), size);
}

void dol_wasm_reset(void)
{
    dol_context_reset(CTX);
}

/* Continues delivering the effects of a successful call after one of them has failed. Traps again
   if another effect fails, so the host must call this function repeatedly until it returns
   normally. */
void dol_wasm_send_rest(void)
{
    dol_send_rest(CTX);
}

/* Calls a DOL function; `args` and `result` are as for dol_invoke. If this function or one of those
   below fails, it ends with a WebAssembly trap, and dol_wasm_error then returns the reason. */
void dol_wasm_invoke(dol_System *system, const dol_Function *f, void *const *args, void *result)
{
    if (!dol_invoke(CTX, system, f, args, result))
        __builtin_trap(); /* `f` is not a method of this system's type */
}

/* Calls a function that creates a system. */
dol_System *dol_wasm_new(const dol_Function *f, void *const *args)
{
    void *state = dol_wasm_alloc(f->result->size);
    dol_wasm_invoke(NULL, f, args, state);
    return dol_system_new(CTX, f->result, state);
}

typedef struct Check {
    const dol_Type *type;
    const void *value;
    dol_List_Violation found;
} Check;

static void find_violations(dol_Context *ctx, void *data)
{
    Check *c = data;
    c->found = dol_violations(ctx, c->type, c->value);
}

/* Returns the violations of a value, or NULL if it satisfies its constraints. */
const dol_List_Violation *dol_wasm_check(const dol_Type *type, const void *value)
{
    Check c = {type, value, {NULL, 0, 0}};
    dol_call(CTX, NULL, find_violations, &c);
    if (!c.found.len)
        return NULL;
    return memcpy(dol_wasm_alloc(sizeof c.found), &c.found, sizeof c.found);
}

/* Reads JSON during a call, in which dol_wasm_decode is not available: a host function uses it to
   build its result. Traps if the text is not of this type. The caller checks the constraints. */
void dol_wasm_read(const dol_Type *type, const char *json, size_t len, void *out)
{
    dol_json_read(CTX, type, (dol_String){json, len}, out);
}

static dol_Program program = {CTX, NULL, 1, NULL};
static dol_String text;

/* Calls a function by name with JSON arguments and returns the result as JSON. Returns NULL if
   there is no such function, if the call traps, or if the function is a method of a system that has
   not been created yet. */
const dol_String *dol_wasm_call(const dol_Module *module, const char *name, size_t name_len,
                                const char *args, size_t args_len)
{
    char *z = dol_wasm_alloc(name_len + 1);
    memcpy(z, name, name_len);
    z[name_len] = 0;
    program.modules = &module;
    dol_String given = {args, args_len};
    dol_Called called = dol_program_call(&program, z, given, &text);
    return called == CALLED_WELL ? &text : NULL;
}

/* ---- the state of a system as JSON, which is easier to store in JavaScript than bytes ---- */

typedef struct Keeping {
    const dol_Type *type;
    const void *state;
    dol_String json;
    void *restored;
} Keeping;

static void write_state(dol_Context *ctx, void *data)
{
    Keeping *k = data;
    if (k->type->flags & DOL_ALIEN)
        dol_trap_text(ctx, DOL_TRAP_INPUT, "", dol_str("the state holds a function"));
    k->json = dol_json_write(ctx, k->type, k->state);
}

const dol_String *dol_wasm_snapshot(const dol_System *system)
{
    Keeping k = {system->type, dol_system_state(system), {NULL, 0}, NULL};
    dol_call(CTX, NULL, write_state, &k);
    text = k.json;
    return &text;
}

static void read_state(dol_Context *ctx, void *data)
{
    Keeping *k = data;
    k->restored = dol_alloc(ctx, k->type->size);
    dol_json_read(ctx, k->type, k->json, k->restored);
}

dol_System *dol_wasm_restore(const dol_Type *type, const char *json, size_t len)
{
    Keeping k = {type, NULL, {json, len}, NULL};
    dol_call(CTX, NULL, read_state, &k);
    return dol_system_new(CTX, type, k.restored);
}

/* Returns the state hash of the system that dol_wasm_call has created, or 0 if there is none
   yet. */
uint64_t dol_wasm_state_hash(void)
{
    return program.system ? dol_system_hash(program.system) : 0;
}

/* Returns the reason why the latest call failed, as JSON. */
const dol_String *dol_wasm_error(void)
{
    text = dol_error_json(CTX);
    return &text;
}

uint32_t dol_wasm_error_kind(void)
{
    return dol_error(CTX)->kind;
}

/* Returns the source location of the latest error as a NUL-terminated "file.dol:line:column". */
const char *dol_wasm_error_at(void)
{
    return dol_error(CTX)->at;
}

/* Returns the message of the latest error or, if it has none, the first violated condition. The
   text may be empty. Allocates nothing, so it also works after memory has run out. */
const dol_String *dol_wasm_error_text(void)
{
    const dol_Error *e = dol_error(CTX);
    return !e->message.len && e->violations.len ? &e->violations.data[0].conjunct : &e->message;
}

/* Aborts the running call with a trap of this kind and message, because a host function has failed.
   Returns only if no call is running. */
void dol_wasm_abandon(dol_TrapKind kind, const char *message, size_t len)
{
    dol_String said = {message, len};
    if (CTX->inner->call)
        dol_trap_text(CTX, kind, "", said);
}

/* Unregisters the host functions of the imported module `name`, which the host does not provide.
   Calling one of these functions then traps. The module's table of host functions is found by its
   key, which is the module's name. */
void dol_wasm_host_missing(const char *name, size_t len)
{
    const Buffer *b = &CTX->inner->hosts;
    for (size_t i = 0; i < b->len; i += sizeof(HostTable)) {
        HostTable *h = (HostTable *)(void *)(b->data + i);
        const char *key = h->key;
        if (strlen(key) == len && memcmp(key, name, len) == 0)
            h->table = NULL;
    }
}
