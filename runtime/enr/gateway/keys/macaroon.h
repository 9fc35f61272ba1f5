/* Macaroons (Birgisson et al., NDSS 2014) with first-party caveats, in the binary format V2 of
   libmacaroons and in Base64url. specs/keys/caveats.dol gives the caveats their meaning. */
#ifndef ENR_KEYS_MACAROON_H
#define ENR_KEYS_MACAROON_H

#include <dol/dol.h>

enum {
    MACAROON_MAX_BYTES = 4096, /* in binary */
    MACAROON_MAX_CAVEATS = 32,
    MACAROON_KEY_BYTES = 32,
    MACAROON_TEXT_BYTES = MACAROON_MAX_BYTES / 3 * 4 + 5 /* buffer size for the Base64 form */
};

/* The strings point into `bytes`, so the struct must not be copied. Caveats are valid UTF-8. */
typedef struct Macaroon {
    uint8_t bytes[MACAROON_MAX_BYTES];
    size_t len;
    dol_String identifier, caveats[MACAROON_MAX_CAVEATS];
    size_t caveat_count;
} Macaroon;

/* Whether a bearer token starts like a macaroon, however damaged the rest may be. */
bool macaroon_is_likely(const char *text);
/* Parses an untrusted string. Returns NULL, or a static string that describes the defect. */
const char *macaroon_read(Macaroon *macaroon, const char *text);
void macaroon_write(const Macaroon *macaroon, char text[MACAROON_TEXT_BYTES]);

/* Creates a macaroon without caveats. `identifier` has less than 128 bytes. */
void macaroon_mint(Macaroon *macaroon, const uint8_t root_key[MACAROON_KEY_BYTES],
                   const char *identifier);
/* Adds a caveat, which needs no secret. Returns false, and changes nothing, if it does not fit. */
bool macaroon_add_caveat(Macaroon *macaroon, dol_String caveat);
/* Whether the macaroon derives from the root key. The comparison takes constant time. */
bool macaroon_verify(const Macaroon *macaroon, const uint8_t root_key[MACAROON_KEY_BYTES]);

#endif
