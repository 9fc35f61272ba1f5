/* The host of generated tests. `now()` is a monotonic clock, every other host function returns a
   random valid value of its result type, and effects are dropped. The results are recorded, so that
   a failing call can be replayed, shrunk and printed. */
#ifndef DOLC_TESTING_MOCK_HOST_H
#define DOLC_TESTING_MOCK_HOST_H

#include "testing/generator.h"

/* The clock starts at a realistic time, so that subtracting a duration does not underflow. */
#define MOCK_EPOCH_MS UINT64_C(1700000000000)

enum { MOCK_RESULTS = 32 };

/* The host function calls made during one top-level call, in order. The result of `now()` is stored
   relative to MOCK_EPOCH_MS, so that shrinking it towards 0 moves the time towards that epoch. */
typedef struct HostCalls {
    const HHost **hosts;
    Sample **results;
    uint32_t n;
} HostCalls;

typedef struct MockHost {
    EvalHost callbacks; /* for EvalOptions.host */
    Arena *arena;
    uint64_t random;
    Sample *(*choices)[MOCK_RESULTS]; /* the possible results, by HHost.id; entries may be NULL */
    uint64_t elapsed_ms;              /* the clock, relative to MOCK_EPOCH_MS; callers may set it */
    bool clock_was_read;              /* `now()` has been called at least once */
    /* If not 0, the next call of `now()` advances the clock to this value instead of by a random
       amount. Ignored while a script is being replayed. */
    uint64_t target_ms;
    bool allows_long_gaps; /* the clock sometimes advances by days or years; callers may set it */
    const HostCalls *script;
    uint32_t next; /* the first unused entry of `script` */
    VEC(const HHost *) hosts;
    VEC(Sample *) results;
} MockHost;

/* Initializes *h, allocating from the generator's arena. *h must not be moved afterwards. If
   `is_needed` is false, no results are generated, so every host function except `now()` fails. */
void mock_host_init(MockHost *h, const HProgram *p, const ValueGenerator *m, bool is_needed);
/* Starts recording the host calls of a new top-level call. If `script` is not NULL, host functions
   replay the results in `script` instead of returning random ones. A host function fails if the
   script has no result left for it. */
void mock_host_begin(MockHost *h, const HostCalls *script);
/* Returns a copy of the host calls since mock_host_begin. */
HostCalls mock_host_calls(const MockHost *h, Arena *a);
/* Returns a random duration, from zero to about two months; short durations are the most likely. */
uint64_t random_duration_ms(uint64_t *random);

/* Makes the next call of `now()` return T + `delay_ms`, where T is the result of the first `now()`
   in `calls`. Returns false if `calls` contains no call of `now()`. */
bool mock_host_delay(MockHost *h, const HostCalls *calls, uint64_t delay_ms);

bool host_calls_are_valid(Eval *ev, const HostCalls *calls); /* checks the results' constraints */
/* Prints ", where f() returns 1, g() returns 2", or nothing if there are no calls. */
void host_calls_text(Out *o, const HostCalls *calls);
/* Prints the `#[host]` attributes that give a saved test the host results recorded in calls[0, n),
   one line for each host function that was called. */
void host_calls_attributes(Out *o, Eval *ev, const HostCalls *calls, uint32_t n);

#endif
