/* Internal declarations for checking laws incrementally. */
#ifndef DOL_LAW_H
#define DOL_LAW_H

#include "dol_tree.h"

/* Write-protects all existing blocks: the next write to each one takes the slow path, which saves
   the old version of a tree node and discards its cached results. Returns a serial that is greater
   than the serial of every existing block. */
static inline uint64_t dol_watch_blocks(dol_Context *ctx)
{
    return ctx->inner->looked_at = ctx->floor = ctx->serial += 2;
}

/* ---- domains of the parameters of laws (domain.c, law.c) ---- */

/* A domain is the set of parameter values for which a law is checked.

   If a function below is passed the stored state of the running system, it sees the lists as they
   were at the start of the call. This holds even if the call has since edited them in place. */

typedef struct Domain {
    dol_Context *ctx;
    const dol_Type *type;
    dol_List values;
} Domain;
/* Sorts the values and removes duplicates. */
void dol_sort_domain(Domain *d);
/* Visits the values of type `wanted` inside a value of type t. Stops and returns false as soon as
   `visit` returns false. */
typedef bool dol_Visit(void *user, const void *value);
bool dol_each(dol_Context *ctx, const dol_Type *wanted, const dol_Type *t, const char *value,
              dol_Visit *visit, void *user);
/* Collects the values of type `type` that occur in the state `before` or the state `after`, and
   returns them sorted. `before` may be NULL. `state` is the type of both states. */
Domain dol_domain(dol_Context *ctx, const dol_Type *type, const dol_Type *state, const void *before,
                  const void *after);
/* Like dol_domain, but returns only the values for which the law must be rechecked, and does not
   sort them. `lawful` is a state known to satisfy the law. The result contains the values in those
   parts of `before` and `after` that differ from `lawful`, and the keys of the changed map
   entries. */
Domain dol_difference(dol_Context *ctx, const dol_Type *type, const dol_Type *state,
                      const void *lawful, const void *before, const void *after);

/* ---- results of laws (parts.c) ---- */

void dol_forget_kept(dol_System *system, Head *h);
/* Discards the cached law results of a root that is about to be edited, except those that can be
   updated incrementally. */
void dol_forget_most(dol_System *system, Head *root);
/* At commit, discards the law results that were cached in `root` before its last edit. */
void dol_settle_kept(dol_System *system, Head *root);
/* Discards the cached law results of a node that is not part of the committed state. */
void dol_drop_kept(dol_Context *ctx, Head *h);
/* Discards the cached results of all nodes in regions. */
void dol_empty_cache(dol_Inner *inner);
/* During a law check, caches `bytes` under `key` in the root of a tree until the tree is modified.
   Returns false if they could not be cached. */
bool dol_remember(dol_Context *ctx, Head *root, const void *key, dol_String bytes);
/* Returns the bytes that dol_remember has cached, or an empty string. */
dol_String dol_recall(dol_Context *ctx, const Head *root, const void *key);

/* ---- long lists in states that are not stored (to_trees.c) ---- */

/* Whether a value of this type can contain a list, set or map outside of a function value. */
bool dol_has_lists(const dol_Type *type);
/* Converts to a tree each list in `state` that is too long for a single leaf. If `nested` is set,
   lists inside list items are converted too, but subtrees whose serial is less than `since` are
   skipped. */
void dol_make_trees(dol_Context *ctx, const dol_Type *type, void *state, bool nested,
                    uint64_t since);

/* ---- the state before a method (old_state.c) ---- */

/* An allocation position in a region. */
typedef struct Position {
    dol_Chunk *chunk;
    char *next;
} Position;

/* Bookkeeping for the copy of the state that is made when a method starts (dol_LawFrame.before). It
   is not used if no copy was needed. */
typedef struct OldState {
    struct OldState *outer;
    const dol_LawFrame *frame;
    uint64_t serial;          /* nodes with a lower serial are saved before they are modified */
    struct Version *versions; /* the saved nodes, the latest first */
    Position start;           /* where this method's part of dol_Inner.law_memory begins */
    /* set if the memory after `start` also holds nodes saved for an enclosing method */
    bool pinned;
    bool lawful;   /* the state is known to satisfy its laws */
    uint64_t hash; /* for tests: the hash of the state */
} OldState;
/* Sets up `copy`, a shallow copy of a state, as the old state that `old` tracks. `copy` must not be
   read until dol_finish_old has been called. The current region must be dol_Inner.law_memory. */
void dol_share_old(dol_Context *ctx, OldState *old, const dol_Type *type, void *copy);
/* Saves the current contents of node `h` for the old states that still share the node. Must be
   called before `h` is modified for the first time since dol_watch_blocks. */
void dol_save_node(dol_Context *ctx, Head *h);
/* Completes the old state `copy` that dol_share_old set up, so that it can be read. Must be called
   once, after the last modification of the current state. */
void dol_finish_old(const OldState *old, const dol_Type *type, void *copy);
/* Removes the first entry of inner->old_states. */
void dol_drop_old(dol_Inner *inner);

/* ---- states that have passed a law check (lawful.c) ---- */

/* Records, during a law check, that the state satisfies all its laws. */
void dol_note_lawful(dol_Context *ctx, const dol_Laws *laws, const void *state);
/* Whether dol_note_lawful was called for an equal state. May return false even if it was. */
bool dol_is_lawful(dol_Context *ctx, const dol_Laws *laws, const void *state);

#endif
