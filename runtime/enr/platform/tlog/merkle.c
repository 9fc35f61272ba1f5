#include "enr/platform/tlog/merkle.h"

#include <assert.h>
#include <string.h>

enum { LEAF_PREFIX = 0, NODE_PREFIX = 1 };

bool tlog_hash_equal(tlog_Hash a, tlog_Hash b)
{
    return !memcmp(a.bytes, b.bytes, sizeof a.bytes);
}

static tlog_Hash prefixed_hash(uint8_t prefix, const void *data, size_t len)
{
    tlog_Hash hash;
    crypto_hash_sha256_state state;
    crypto_hash_sha256_init(&state);
    crypto_hash_sha256_update(&state, &prefix, 1);
    crypto_hash_sha256_update(&state, data, len);
    crypto_hash_sha256_final(&state, hash.bytes);
    return hash;
}

tlog_Hash tlog_leaf_hash(const void *entry, size_t len)
{
    return prefixed_hash(LEAF_PREFIX, entry, len);
}

static tlog_Hash node_hash(tlog_Hash left, tlog_Hash right)
{
    const tlog_Hash children[] = {left, right};
    return prefixed_hash(NODE_PREFIX, children, sizeof children);
}

const tlog_Hash *tlog_tree_node(const tlog_Tree *tree, unsigned level, uint64_t index)
{
    assert(level < TLOG_LEVELS && index < tree->size >> level);
    return (const tlog_Hash *)tree->levels[level].data + index;
}

void tlog_tree_append(tlog_Tree *tree, tlog_Hash leaf)
{
    uint64_t index = tree->size++;
    tlog_Hash hash = leaf;
    for (unsigned level = 0;; level++, index /= 2) {
        node_bytes_append(&tree->levels[level], &hash, sizeof hash);
        if (index % 2 == 0)
            return;
        hash = node_hash(*tlog_tree_node(tree, level, index - 1), hash);
    }
}

void tlog_tree_truncate(tlog_Tree *tree, uint64_t size)
{
    assert(size <= tree->size);
    tree->size = size;
    for (unsigned level = 0; level < TLOG_LEVELS; level++)
        tree->levels[level].len = (size_t)(size >> level) * sizeof(tlog_Hash);
}

void tlog_tree_free(tlog_Tree *tree)
{
    tree->size = 0;
    for (unsigned level = 0; level < TLOG_LEVELS; level++)
        node_bytes_free(&tree->levels[level]);
}

/* Returns the largest n with 2^n <= count. */
static unsigned floor_log2(uint64_t count)
{
    unsigned level = 0;
    while (count >>= 1)
        level++;
    return level;
}

/* Returns MTH(D[start : start + count]). The range must be a subtree of some prefix of the tree. */
static tlog_Hash subtree_hash(const tlog_Tree *tree, uint64_t start, uint64_t count)
{
    unsigned level = floor_log2(count);
    uint64_t left = (uint64_t)1 << level;
    tlog_Hash hash = *tlog_tree_node(tree, level, start >> level);
    return left == count ? hash : node_hash(hash, subtree_hash(tree, start + left, count - left));
}

tlog_Hash tlog_tree_root(const tlog_Tree *tree, uint64_t size)
{
    assert(size <= tree->size);
    if (size)
        return subtree_hash(tree, 0, size);
    tlog_Hash empty;
    crypto_hash_sha256(empty.bytes, (const uint8_t *)"", 0);
    return empty;
}

/* SUBPROOF of section 2.1.4.1. Its flag `b` is true exactly when `start` is 0. */
static void subproof(const tlog_Tree *tree, uint64_t old, uint64_t start, uint64_t count,
                     tlog_Proof *proof)
{
    if (old == count) {
        if (start)
            proof->hashes[proof->count++] = subtree_hash(tree, start, count);
        return;
    }
    uint64_t left = (uint64_t)1 << floor_log2(count - 1);
    if (old <= left) {
        subproof(tree, old, start, left, proof);
        proof->hashes[proof->count++] = subtree_hash(tree, start + left, count - left);
    } else {
        subproof(tree, old - left, start + left, count - left, proof);
        proof->hashes[proof->count++] = subtree_hash(tree, start, left);
    }
}

void tlog_prove_consistency(const tlog_Tree *tree, uint64_t old_size, uint64_t new_size,
                            tlog_Proof *proof)
{
    assert(0 < old_size && old_size <= new_size && new_size <= tree->size);
    proof->count = 0;
    subproof(tree, old_size, 0, new_size, proof);
}

/* Follows section 2.1.4.2, and uses its variable names. */
bool tlog_is_consistent(uint64_t old_size, tlog_Hash old_root, uint64_t new_size,
                        tlog_Hash new_root, const tlog_Proof *proof)
{
    if (!old_size || old_size > new_size)
        return false;
    if (old_size == new_size)
        return !proof->count && tlog_hash_equal(old_root, new_root);
    if (!proof->count)
        return false;
    size_t next = 0;
    tlog_Hash fr = old_size & (old_size - 1) ? proof->hashes[next++] : old_root, sr = fr;
    uint64_t fn = old_size - 1, sn = new_size - 1;
    for (; fn & 1; fn >>= 1)
        sn >>= 1;
    for (; next < proof->count; next++, fn >>= 1, sn >>= 1) {
        tlog_Hash c = proof->hashes[next];
        if (!sn)
            return false;
        if (fn & 1 || fn == sn) {
            fr = node_hash(c, fr);
            sr = node_hash(c, sr);
            for (; fn && !(fn & 1); fn >>= 1)
                sn >>= 1;
        } else {
            sr = node_hash(sr, c);
        }
    }
    return !sn && tlog_hash_equal(fr, old_root) && tlog_hash_equal(sr, new_root);
}

/* At each level, the sibling is the adjacent subtree, which the end of the tree may cut short. */
void tlog_prove_inclusion(const tlog_Tree *tree, uint64_t index, uint64_t size, tlog_Proof *proof)
{
    assert(index < size && size <= tree->size);
    proof->count = 0;
    for (uint64_t width = 1; width < size; width *= 2) {
        uint64_t start = (index / width ^ 1) * width;
        if (start < size)
            proof->hashes[proof->count++] =
                subtree_hash(tree, start, size - start < width ? size - start : width);
    }
}

bool tlog_is_included(tlog_Hash leaf, uint64_t index, uint64_t size, tlog_Hash root,
                      const tlog_Proof *proof)
{
    size_t used = 0;
    if (index >= size)
        return false;
    for (uint64_t last = size - 1; last; index /= 2, last /= 2) {
        if ((index ^ 1) > last)
            continue;
        if (used == proof->count)
            return false;
        tlog_Hash sibling = proof->hashes[used++];
        leaf = index % 2 ? node_hash(sibling, leaf) : node_hash(leaf, sibling);
    }
    return used == proof->count && tlog_hash_equal(leaf, root);
}
