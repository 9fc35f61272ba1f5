/* The few functions of the C library that libdol needs, for modules without a C library. */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

void *memcpy(void *to, const void *from, size_t n)
{
    return __builtin_memcpy(to, from, n); /* clang compiles this to the memory.copy instruction */
}

void *memmove(void *to, const void *from, size_t n)
{
    return __builtin_memmove(to, from, n);
}

void *memset(void *to, int byte, size_t n)
{
    return __builtin_memset(to, byte, n);
}

void *memchr(const void *bytes, int byte, size_t n)
{
    const uint64_t ones = UINT64_MAX / 255, pattern = ones * (unsigned char)byte;
    const unsigned char *p = bytes;
    size_t i = 0;
    /* Skips the words without a match (Warren, "Hacker's Delight", section 6-1). */
    for (uint64_t word; n - i >= sizeof word; i += sizeof word) {
        __builtin_memcpy(&word, p + i, sizeof word);
        word ^= pattern;
        if ((word - ones) & ~word & ones << 7)
            break;
    }
    for (; i < n; i++)
        if (p[i] == (unsigned char)byte)
            return (void *)(uintptr_t)(p + i);
    return NULL;
}

int memcmp(const void *a, const void *b, size_t n)
{
    const unsigned char *p = a, *q = b;
    for (size_t i = 0; i < n; i++)
        if (p[i] != q[i])
            return p[i] - q[i];
    return 0;
}

int strcmp(const char *a, const char *b)
{
    while (*a && *a == *b) {
        a++;
        b++;
    }
    return (unsigned char)*a - (unsigned char)*b;
}

char *strchr(const char *s, int c)
{
    for (; *s != (char)c; s++)
        if (!*s)
            return NULL;
    return (char *)(uintptr_t)s;
}

char *strrchr(const char *s, int c)
{
    const char *found = NULL;
    for (;; s++) {
        if (*s == (char)c)
            found = s;
        if (!*s)
            return (char *)(uintptr_t)found;
    }
}

size_t strlen(const char *s)
{
    size_t n = 0;
    while (s[n])
        n++;
    return n;
}

/* 128-bit multiplication. clang emits calls to this function for overflow-checked
   multiplication. */
__extension__ typedef __int128 Wide;
Wide __multi3(Wide a, Wide b);
Wide __multi3(Wide a, Wide b)
{
    uint64_t x = (uint64_t)a, y = (uint64_t)b;
    uint64_t x0 = (uint32_t)x, x1 = x >> 32, y0 = (uint32_t)y, y1 = y >> 32;
    uint64_t low = x0 * y0, middle = x1 * y0 + (low >> 32);
    uint64_t carry = x0 * y1 + (uint32_t)middle;
    uint64_t high = x1 * y1 + (middle >> 32) + (carry >> 32);
    high += x * (uint64_t)(b >> 64) + y * (uint64_t)(a >> 64);
    return (Wide)high << 64 | (carry << 32 | (uint32_t)low);
}
