#include "util/spelling.h"

#include <stdbool.h>
#include <string.h>

enum { MEAN_MAX = 64 };

/* Returns the optimal string alignment distance, or `most` + 1 if the distance exceeds `most`. */
static uint32_t distance(const char *a, uint32_t n, const char *b, uint32_t m, uint32_t most)
{
    uint32_t rows[3][MEAN_MAX + 1];
    if ((n > m ? n - m : m - n) > most)
        return most + 1;
    for (uint32_t j = 0; j <= m; j++)
        rows[0][j] = j;
    for (uint32_t i = 1; i <= n; i++) {
        uint32_t *row = rows[i % 3], *up = rows[(i - 1) % 3], *up2 = rows[(i + 1) % 3];
        uint32_t best = row[0] = i;
        for (uint32_t j = 1; j <= m; j++) {
            uint32_t d = up[j - 1] + (a[i - 1] != b[j - 1]);
            d = up[j] + 1 < d ? up[j] + 1 : d;
            d = row[j - 1] + 1 < d ? row[j - 1] + 1 : d;
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1] &&
                up2[j - 2] + 1 < d)
                d = up2[j - 2] + 1;
            row[j] = d;
            best = d < best ? d : best;
        }
        if (best > most)
            return most + 1;
    }
    return rows[n % 3][m] > most ? most + 1 : rows[n % 3][m];
}

static bool same_but_case(const char *a, const char *b)
{
    for (; *a && *b; a++, b++) {
        char x = *a >= 'A' && *a <= 'Z' ? (char)(*a + 32) : *a;
        char y = *b >= 'A' && *b <= 'Z' ? (char)(*b + 32) : *b;
        if (x != y)
            return false;
    }
    return *a == *b;
}

const char *did_you_mean(const char *name, const char *const *names, uint32_t n)
{
    size_t len = strlen(name);
    if (len == 0 || len > MEAN_MAX)
        return NULL;
    uint32_t most = len < 3 ? 1 : (uint32_t)len / 3;
    const char *best = NULL;
    for (uint32_t i = 0; i < n; i++) {
        size_t m = strlen(names[i]);
        if (m > MEAN_MAX || strcmp(names[i], name) == 0)
            continue;
        if (same_but_case(name, names[i]))
            return names[i];
        uint32_t d = distance(name, (uint32_t)len, names[i], (uint32_t)m, most);
        /* Skip the candidate if its edit distance exceeds the limit. Also skip it if the distance
           is at least the length of `name`, because the two may then have nothing in common. */
        if (d > most || d >= len)
            continue;
        best = names[i];
        most = d - 1; /* later candidates must be strictly closer */
        if (most == 0)
            break;
    }
    return best;
}
