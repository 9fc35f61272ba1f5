#include "solver/wide.h"

void wide_print(Out *o, Wide v)
{
    char digits[40];
    size_t n = sizeof digits;
    UWide rest = v < 0 ? -(UWide)v : (UWide)v;
    do {
        digits[--n] = (char)('0' + (int)(rest % 10));
        rest /= 10;
    } while (rest);
    if (v < 0)
        digits[--n] = '-';
    out_bytes(o, digits + n, sizeof digits - n);
}

bool wide_parse(const char *s, size_t n, Wide *out)
{
    Wide v = 0;
    for (size_t i = 0; i < n; i++)
        if (s[i] < '0' || s[i] > '9' || !wide_mul(v, 10, &v) || !wide_add(v, s[i] - '0', &v))
            return false;
    *out = v;
    return n > 0;
}
