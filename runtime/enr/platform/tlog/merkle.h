/* Merkle trees and their proofs with SHA-256 (RFC 9162, section 2.1). */
#ifndef ENR_TLOG_MERKLE_H
#define ENR_TLOG_MERKLE_H

#include "enr/platform/tlog/store.h"

enum { TLOG_LEVELS = 64, TLOG_MAX_PROOF_HASHES = TLOG_LEVELS + 1 };

/* levels[n] contains the hashes of the complete subtrees with 2^n leaves, from left to right. All
   zeros is the empty tree. */
typedef struct tlog_Tree {
    uint64_t size;
    node_Bytes levels[TLOG_LEVELS];
} tlog_Tree;

typedef struct tlog_Proof {
    size_t count;
    tlog_Hash hashes[TLOG_MAX_PROOF_HASHES];
} tlog_Proof;

bool tlog_hash_equal(tlog_Hash a, tlog_Hash b);
tlog_Hash tlog_leaf_hash(const void *entry, size_t len);

void tlog_tree_append(tlog_Tree *tree, tlog_Hash leaf);
void tlog_tree_truncate(tlog_Tree *tree, uint64_t size);
void tlog_tree_free(tlog_Tree *tree); /* leaves an empty tree */
/* Returns the hash of a complete subtree. The subtrees of a level are adjacent in memory. */
const tlog_Hash *tlog_tree_node(const tlog_Tree *tree, unsigned level, uint64_t index);
/* Returns the root hash of the first `size` leaves. */
tlog_Hash tlog_tree_root(const tlog_Tree *tree, uint64_t size);

/* Proves that the first `old_size` leaves are a prefix of the first `new_size` leaves. `old_size`
   must be positive. */
void tlog_prove_consistency(const tlog_Tree *tree, uint64_t old_size, uint64_t new_size,
                            tlog_Proof *proof);
/* Verifies an untrusted proof. Returns false if `old_size` is 0 or exceeds `new_size`. */
bool tlog_is_consistent(uint64_t old_size, tlog_Hash old_root, uint64_t new_size,
                        tlog_Hash new_root, const tlog_Proof *proof);

/* Proves that leaf `index` is among the first `size` leaves (section 2.1.3). */
void tlog_prove_inclusion(const tlog_Tree *tree, uint64_t index, uint64_t size, tlog_Proof *proof);
/* Verifies an untrusted proof. */
bool tlog_is_included(tlog_Hash leaf, uint64_t index, uint64_t size, tlog_Hash root,
                      const tlog_Proof *proof);

#endif
