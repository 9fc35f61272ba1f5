#include "enr/gateway/keys/macaroon.h"

#include "util/utf8.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

/* The version, and the types of fields. END_OF_SECTION has neither a length nor data. */
enum { VERSION = 2, END_OF_SECTION = 0, LOCATION = 1, IDENTIFIER = 2, SIGNATURE = 6 };

enum {
    MAC_BYTES = crypto_auth_hmacsha256_BYTES,
    TRAILER_BYTES = 3 + MAC_BYTES, /* the end of the caveats, and the signature field */
    BASE64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING
};

/* The location is not signed. It gives all keys a prefix that secret scanners can look for. */
static const char location[] = "enr";

/* ---- the chain of MACs ---- */

static void chain(uint8_t mac[MAC_BYTES], const void *data, size_t len)
{
    uint8_t key[MAC_BYTES];
    crypto_auth_hmacsha256(mac, data, len, memcpy(key, mac, sizeof key));
    sodium_memzero(key, sizeof key);
}

static void compute_mac(const Macaroon *macaroon, const uint8_t root_key[MACAROON_KEY_BYTES],
                        uint8_t mac[MAC_BYTES])
{
    static const char generator[MAC_BYTES] = "macaroons-key-generator"; /* as in libmacaroons */
    chain(memcpy(mac, generator, MAC_BYTES), root_key, MACAROON_KEY_BYTES);
    chain(mac, macaroon->identifier.data, macaroon->identifier.len);
    for (size_t i = 0; i < macaroon->caveat_count; i++)
        chain(mac, macaroon->caveats[i].data, macaroon->caveats[i].len);
}

bool macaroon_verify(const Macaroon *macaroon, const uint8_t root_key[MACAROON_KEY_BYTES])
{
    uint8_t mac[MAC_BYTES];
    compute_mac(macaroon, root_key, mac);
    bool is_valid = !crypto_verify_32(mac, macaroon->bytes + macaroon->len - MAC_BYTES);
    sodium_memzero(mac, sizeof mac);
    return is_valid;
}

/* ---- reading ---- */

typedef struct Reader {
    const uint8_t *at, *end;
} Reader;

static bool skip_byte(Reader *reader, uint8_t byte)
{
    bool is_next = reader->at < reader->end && *reader->at == byte;
    reader->at += is_next;
    return is_next;
}

/* A length is a varint. Two bytes are enough for any field that fits. */
static bool read_field(Reader *reader, uint8_t type, dol_String *field)
{
    Reader next = *reader;
    if (!skip_byte(&next, type) || next.at == next.end)
        return false;
    size_t len = *next.at++;
    if (len >= 0x80) {
        if (next.at == next.end || !*next.at)
            return false;
        len = (len & 0x7f) | (size_t)*next.at++ << 7;
    }
    if (len > (size_t)(next.end - next.at))
        return false;
    *field = (dol_String){(const char *)next.at, len};
    reader->at = next.at + len;
    return true;
}

static const char *parse(Macaroon *macaroon)
{
    static const char malformed[] = "it is not a macaroon of version 2; it may have been cut off";
    Reader reader = {macaroon->bytes, macaroon->bytes + macaroon->len};
    dol_String field;
    macaroon->caveat_count = 0;
    if (!skip_byte(&reader, VERSION))
        return malformed;
    read_field(&reader, LOCATION, &field);
    if (!read_field(&reader, IDENTIFIER, &macaroon->identifier) ||
        !skip_byte(&reader, END_OF_SECTION))
        return malformed;
    while (!skip_byte(&reader, END_OF_SECTION)) {
        bool has_location = read_field(&reader, LOCATION, &field);
        if (!read_field(&reader, IDENTIFIER, &field))
            return malformed;
        if (has_location || !skip_byte(&reader, END_OF_SECTION))
            return reader.at == reader.end ? malformed : "third-party caveats are not supported";
        if (!utf8_is_valid(field.data, field.len))
            return "a caveat is not valid UTF-8";
        if (macaroon->caveat_count == MACAROON_MAX_CAVEATS)
            return "it has more than 32 caveats";
        macaroon->caveats[macaroon->caveat_count++] = field;
    }
    return read_field(&reader, SIGNATURE, &field) && field.len == MAC_BYTES &&
                   reader.at == reader.end
               ? NULL
               : malformed;
}

bool macaroon_is_likely(const char *text)
{
    /* The first field is LOCATION or IDENTIFIER. The location also marks a damaged or quoted key.
     */
    return !strncmp(text, "AgE", 3) || !strncmp(text, "AgI", 3) || strstr(text, "ZW5yAi");
}

const char *macaroon_read(Macaroon *macaroon, const char *text)
{
    size_t len = strlen(text);
    for (int padding = 0; padding < 2 && len && text[len - 1] == '='; padding++)
        len--;
    if (len > MACAROON_MAX_BYTES / 3 * 4 + 2)
        return "it is longer than 4,096 bytes";
    if (sodium_base642bin(macaroon->bytes, sizeof macaroon->bytes, text, len, NULL, &macaroon->len,
                          NULL, BASE64) != 0)
        return "it is not valid Base64url; it may have been cut off";
    return parse(macaroon);
}

/* ---- writing ---- */

void macaroon_write(const Macaroon *macaroon, char text[MACAROON_TEXT_BYTES])
{
    sodium_bin2base64(text, MACAROON_TEXT_BYTES, macaroon->bytes, macaroon->len, BASE64);
}

static dol_String put_field(Macaroon *macaroon, uint8_t type, const void *data, size_t len)
{
    uint8_t *at = macaroon->bytes + macaroon->len;
    assert(macaroon->len + 3 + len <= sizeof macaroon->bytes || len < 0x80);
    *at++ = type;
    if (len >= 0x80)
        *at++ = (uint8_t)(len | 0x80);
    *at++ = (uint8_t)(len >= 0x80 ? len >> 7 : len);
    memcpy(at, data, len);
    macaroon->len = (size_t)(at - macaroon->bytes) + len;
    return (dol_String){(const char *)at, len};
}

/* Ends the current section and the list of caveats, and appends the signature. */
static void finish(Macaroon *macaroon, const uint8_t mac[MAC_BYTES])
{
    macaroon->bytes[macaroon->len++] = END_OF_SECTION;
    macaroon->bytes[macaroon->len++] = END_OF_SECTION;
    put_field(macaroon, SIGNATURE, mac, MAC_BYTES);
}

void macaroon_mint(Macaroon *macaroon, const uint8_t root_key[MACAROON_KEY_BYTES],
                   const char *identifier)
{
    uint8_t mac[MAC_BYTES];
    assert(strlen(identifier) < 0x80);
    macaroon->bytes[0] = VERSION;
    macaroon->len = 1;
    macaroon->caveat_count = 0;
    put_field(macaroon, LOCATION, location, strlen(location));
    macaroon->identifier = put_field(macaroon, IDENTIFIER, identifier, strlen(identifier));
    compute_mac(macaroon, root_key, mac);
    finish(macaroon, mac);
}

bool macaroon_add_caveat(Macaroon *macaroon, dol_String caveat)
{
    enum { OVERHEAD_BYTES = 4 }; /* the type, the length and the end of the section */
    uint8_t mac[MAC_BYTES];
    if (macaroon->caveat_count == MACAROON_MAX_CAVEATS ||
        macaroon->len + OVERHEAD_BYTES + caveat.len > sizeof macaroon->bytes)
        return false;
    chain(memcpy(mac, macaroon->bytes + macaroon->len - MAC_BYTES, MAC_BYTES), caveat.data,
          caveat.len);
    macaroon->len -= TRAILER_BYTES;
    macaroon->caveats[macaroon->caveat_count++] =
        put_field(macaroon, IDENTIFIER, caveat.data, caveat.len);
    finish(macaroon, mac);
    return true;
}
