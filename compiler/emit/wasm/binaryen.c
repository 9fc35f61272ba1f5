#include "emit/wasm/binaryen.h"

#include "util/load.h"

#include <string.h>

/* Debian's library has no version suffix; other distributions add one. */
static const char *const library_names[] = {"libbinaryen.so", "libbinaryen.so.1",
                                            "libbinaryen.dylib", NULL};

static const LoadFunction functions[] = {
#define F(name) LOAD_FUNCTION(Binaryen##name, Binaryen, name),
    BINARYEN_FUNCTIONS(F)
#undef F
#define F(name) LOAD_FUNCTION(Binaryen##name, Binaryen, changed.name),
        BINARYEN_CHANGED_FUNCTIONS(F)
#undef F
};

typedef BinaryenExpressionRef Expr;
typedef BinaryenModuleRef Module;
typedef Expr OldLoad(Module, uint32_t, bool, uint32_t, uint32_t, BinaryenType, Expr);
typedef Expr NewLoad(Module, uint32_t, bool, uint32_t, uint32_t, BinaryenType, Expr, const char *);
typedef Expr OldStore(Module, uint32_t, uint32_t, uint32_t, Expr, Expr, BinaryenType);
typedef Expr NewStore(Module, uint32_t, uint32_t, uint32_t, Expr, Expr, BinaryenType, const char *);
typedef Expr OldMemoryCopy(Module, Expr, Expr, Expr);
typedef Expr NewMemoryCopy(Module, Expr, Expr, Expr, const char *, const char *);
typedef Expr OldMemoryFill(Module, Expr, Expr, Expr);
typedef Expr NewMemoryFill(Module, Expr, Expr, Expr, const char *);
typedef void OldSetMemory(Module, BinaryenIndex, BinaryenIndex, const char *, const char **, bool *,
                          Expr *, BinaryenIndex *, BinaryenIndex, bool);
typedef void NewSetMemory(Module, BinaryenIndex, BinaryenIndex, const char *, const char **,
                          const char **, bool *, Expr *, BinaryenIndex *, BinaryenIndex, bool, bool,
                          const char *);

#define OLD(name) ((Old##name *)b->changed.name)
#define NEW(name) ((New##name *)b->changed.name)
#define IS_NEW(name) _Generic(&Binaryen##name, Old##name * : false, New##name * : true)
#define F(name) _Static_assert(IS_NEW(name) == IS_NEW(Load), "Binaryen" #name " has changed again");
BINARYEN_CHANGED_FUNCTIONS(F)
#undef F

/* Binaryen reports no version and keeps its soname when the parameters of functions change, as they
   did in version 110. The version is therefore inferred from the functions that it exports. */
static const char *identify(Binaryen *b, void *handle)
{
    b->names_memories = load_function(handle, "BinaryenAddDataSegment"); /* added in 118 */
    if (b->names_memories || (load_function(handle, "BinaryenFeatureExtendedConst") && /* in 107 */
                              !load_function(handle, "BinaryenFeatureStrings")))       /* in 110 */
        return NULL;
    return "the installed version is not supported";
}

/* The library is identified first, so that a missing function is not blamed for its version. */
static bool open_library(Binaryen *b, const char **why)
{
    void *probe = NULL;
    b->names_memories = IS_NEW(Load);
    if (!functions->linked && (!(probe = load_library(library_names, NULL, 0, NULL, false, why)) ||
                               (*why = identify(b, probe)))) {
        unload_library(probe);
        return false;
    }
    b->handle =
        load_library(library_names, functions, sizeof functions / sizeof *functions, b, false, why);
    unload_library(probe);
    return b->handle;
}

bool binaryen_load(Binaryen *b, const char **why)
{
    memset(b, 0, sizeof *b);
    if (!open_library(b, why))
        return false;
    /* Version 121 has made memory.copy and memory.fill a feature of their own, but has no function
       that returns it. */
    enum { BULK_MEMORY_OPT = 1 << 19 };
    BinaryenFeatures (*split_off)(void) =
        (BinaryenFeatures(*)(void))load_function(b->handle, "BinaryenFeatureBulkMemoryOpt");
    b->features = b->FeatureMutableGlobals() | b->FeatureSignExt() | b->FeatureBulkMemory() |
                  b->FeatureNontrappingFPToInt() |
                  (split_off ? split_off() : b->FeatureAll() & BULK_MEMORY_OPT);
    return true;
}

void binaryen_unload(Binaryen *b)
{
    unload_library(b->handle);
    b->handle = NULL;
}

/* ---- the functions that have changed; a name of NULL means the module's only memory ---- */

Expr binaryen_memory_load(const Binaryen *b, Module module, uint32_t bytes, bool is_signed,
                          uint32_t offset, uint32_t align, BinaryenType type, Expr address)
{
    return b->names_memories
               ? NEW(Load)(module, bytes, is_signed, offset, align, type, address, NULL)
               : OLD(Load)(module, bytes, is_signed, offset, align, type, address);
}

Expr binaryen_memory_store(const Binaryen *b, Module module, uint32_t bytes, uint32_t offset,
                           uint32_t align, Expr address, Expr value, BinaryenType type)
{
    return b->names_memories ? NEW(Store)(module, bytes, offset, align, address, value, type, NULL)
                             : OLD(Store)(module, bytes, offset, align, address, value, type);
}

Expr binaryen_memory_copy(const Binaryen *b, Module module, Expr to, Expr from, Expr size)
{
    return b->names_memories ? NEW(MemoryCopy)(module, to, from, size, NULL, NULL)
                             : OLD(MemoryCopy)(module, to, from, size);
}

Expr binaryen_memory_fill(const Binaryen *b, Module module, Expr to, Expr value, Expr size)
{
    return b->names_memories ? NEW(MemoryFill)(module, to, value, size, NULL)
                             : OLD(MemoryFill)(module, to, value, size);
}

void binaryen_add_segment(const Binaryen *b, Module module, Arena *arena, BinaryenIndex pages,
                          const WSegment *segments, uint32_t count)
{
    enum { MAX_PAGES = 65536 };
    segments += b->names_memories ? 0 : count - 1;
    count = b->names_memories ? count : 1;
    const char **bytes = ARENA_ARRAY(arena, const char *, count);
    bool *are_passive = ARENA_ARRAY(arena, bool, count);
    Expr *addresses = ARENA_ARRAY(arena, Expr, count);
    BinaryenIndex *sizes = ARENA_ARRAY(arena, BinaryenIndex, count);
    for (uint32_t i = 0; i < count; i++) {
        bytes[i] = segments[i].bytes;
        addresses[i] = b->Const(module, b->LiteralInt32((int32_t)segments[i].address));
        sizes[i] = segments[i].size;
    }
    NewSetMemory *set_new = NEW(SetMemory);
    OldSetMemory *set_old = OLD(SetMemory);
    if (b->names_memories)
        set_new(module, pages, MAX_PAGES, NULL, NULL, bytes, are_passive, addresses, sizes, count,
                false, false, NULL);
    else
        set_old(module, pages, MAX_PAGES, NULL, bytes, are_passive, addresses, sizes, count, false);
}
