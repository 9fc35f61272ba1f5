/* The data that the stages of regex_compile hand to each other. */
#ifndef DOLC_REGEX_INNER_H
#define DOLC_REGEX_INNER_H

#include "regex/charset.h"
#include "regex/regex.h"

typedef enum RxKind {
    RX_CHARS,       /* one character of a set */
    RX_SEQUENCE,    /* all parts, in order */
    RX_ALTERNATIVE, /* one of the parts */
    RX_REPEAT,      /* the only part, `min` to `max` times */
    RX_START,       /* ^ */
    RX_END,         /* $ */
    RX_BOUNDARY,    /* \b */
    RX_NO_BOUNDARY, /* \B */
    RX_MATCH        /* only in an NFA: the pattern has matched */
} RxKind;

#define RX_UNBOUNDED UINT32_MAX

typedef struct RxNode RxNode;
struct RxNode {
    RxKind kind;
    VEC(RxNode *) parts;
    uint32_t min, max;
    CharSet chars;                          /* normalized */
    uint8_t classes[REGEX_MAX_CLASSES / 8]; /* `chars` as a bit set; filled by rx_alphabet */
};

/* A state of the nondeterministic automaton. RX_ALTERNATIVE continues at both `next` and `other`.
   RX_SEQUENCE and RX_REPEAT do not occur. */
typedef struct RxState {
    RxKind kind;
    uint32_t next, other;
    const RxNode *node; /* RX_CHARS */
} RxState;

typedef struct RxCompiler {
    Arena *arena; /* freed when the automaton is finished */
    RegexError *error;
    uint32_t source_len;
    uint64_t steps;     /* the work done so far; see rx_charge */
    VEC(RxNode *) sets; /* all RX_CHARS nodes */
    RxNode *word;       /* the set \w if the pattern has \b or \B, or else NULL */
    VEC(RxState) nfa;
    uint32_t nfa_start;
    Regex dfa;
} RxCompiler;

static inline bool rx_has_class(const RxNode *set, uint32_t class_)
{
    return set->classes[class_ / 8] >> class_ % 8 & 1;
}

/* Sets the error of a pattern that exceeds a limit. Returns false. */
bool rx_too_large(RxCompiler *c, const char *cause);
/* Counts `steps` units of work. Sets the error and returns false if there have been too many. The
   limit counts steps instead of time, so that every machine accepts the same patterns. */
bool rx_charge(RxCompiler *c, uint64_t steps);

/* The stages. One that returns NULL or false has set the error. */
RxNode *rx_parse(RxCompiler *c, const char *source);
bool rx_alphabet(RxCompiler *c);
bool rx_nfa(RxCompiler *c, const RxNode *root);
bool rx_determinize(RxCompiler *c);
/* Returns the minimal automaton, with as few classes as possible and without a table. All states of
   `dfa` but the first two must be reachable. */
Regex rx_minimize(Arena *a, const Regex *dfa);
/* Returns a copy of `dfa` in `a` with its table, or NULL if it does not fit in a table. */
const Regex *rx_with_table(Arena *a, const Regex *dfa);

#endif
