/* 128-bit integers with checked arithmetic. Addition and multiplication report overflow, so that no
   proof depends on a wrapped value. */
#ifndef DOLC_SOLVER_WIDE_H
#define DOLC_SOLVER_WIDE_H

#include "util/out.h"

/* The alignment is lowered to 8 bytes, which is all that arenas guarantee. */
__extension__ typedef __int128 Wide __attribute__((aligned(8)));
__extension__ typedef unsigned __int128 UWide __attribute__((aligned(8)));

/* The two extreme values mean "unbounded". wide_add and wide_mul never produce them. */
#define WIDE_MAX ((Wide)(~(UWide)0 >> 1))
#define WIDE_MIN (-WIDE_MAX - 1)

static inline bool wide_is_finite(Wide a)
{
    return a != WIDE_MIN && a != WIDE_MAX;
}

/* wide_add and wide_mul return false on overflow, and then leave *out unchanged. */
static inline bool wide_add(Wide a, Wide b, Wide *out)
{
    __extension__ __int128 s;
    if (__builtin_add_overflow(a, b, &s) || !wide_is_finite(s))
        return false;
    *out = s;
    return true;
}

static inline bool wide_mul(Wide a, Wide b, Wide *out)
{
    /* The product of two 64-bit factors cannot overflow. */
    if (a == (int64_t)a && b == (int64_t)b) {
        *out = (Wide)(int64_t)a * (int64_t)b;
        return true;
    }
    if (a == 0 || b == 0) {
        *out = 0;
        return true;
    }
    if (!wide_is_finite(a) || !wide_is_finite(b))
        return false;
    UWide x = a < 0 ? (UWide)-a : (UWide)a, y = b < 0 ? (UWide)-b : (UWide)b;
    /* The signed form of this built-in needs a function that libgcc lacks. */
    __extension__ unsigned __int128 product;
    if (__builtin_mul_overflow(x, y, &product) || product >= (UWide)WIDE_MAX)
        return false;
    *out = (a < 0) == (b < 0) ? (Wide)product : -(Wide)product;
    return true;
}

/* Rounds towards minus infinity; b must be positive. */
static inline Wide wide_floor_div(Wide a, Wide b)
{
    if (b == 1) /* by far the most common divisor, and 128-bit division is slow */
        return a;
    Wide q = a / b;
    return a % b < 0 ? q - 1 : q;
}

static inline Wide wide_ceil_div(Wide a, Wide b)
{
    return -wide_floor_div(-a, b);
}

static inline Wide wide_gcd(Wide a, Wide b)
{
    a = a < 0 ? -a : a;
    b = b < 0 ? -b : b;
    while (b) {
        Wide rest = a % b;
        a = b;
        b = rest;
    }
    return a;
}

void wide_print(Out *o, Wide v);
/* Parses s[0, n) as a decimal number without a sign. Returns false if the string is empty, contains
   a non-digit or overflows. */
bool wide_parse(const char *s, size_t n, Wide *out);

#endif
