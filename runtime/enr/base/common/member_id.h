/* The layout of a Raft member id. The low bits are the generation of the member's log, which
   changes whenever the node starts a new log. The other bits identify the node. */
#ifndef ENR_COMMON_MEMBER_ID_H
#define ENR_COMMON_MEMBER_ID_H

enum { NODE_GENERATION_BITS = 24, NODE_GENERATION_MASK = (1 << NODE_GENERATION_BITS) - 1 };

#endif
