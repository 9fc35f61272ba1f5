#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "dolc.h"

#include <stdlib.h>
#include <string.h>

static const char good[] = "module a @ 1.0.0\n\n"
                           "pub fun twice(x: UInt64) -> UInt64 {\n    x * 2\n}\n\n"
                           "pub fun four() -> UInt64 {\n    twice(2)\n}\n";

static void set(Dolc *d, const char *path, const char *text)
{
    dolc_set_text(d, path, text, strlen(text));
}

static void texts_are_checked_without_files(void **state)
{
    (void)state;
    Dolc *d = dolc_new();
    dolc_add_source(d, "a.dol");
    set(d, "a.dol", good);
    assert_int_equal(dolc_check(d), DOLC_OK);
    assert_int_equal(dolc_diagnostic_count(d), 0);
    set(d, "a.dol", "module a @ 1.0.0\n\npub fun f() -> UInt64 {\n    nothing_of_that_name\n}\n");
    assert_int_equal(dolc_check(d), DOLC_ERRORS);
    assert_int_equal(dolc_diagnostic_count(d), 1);
    DolcDiagnostic g = dolc_diagnostic(d, 0);
    assert_int_equal(g.severity, DOLC_ERROR);
    assert_string_equal(g.place.path, "a.dol");
    assert_int_equal(g.place.start.line, 4);
    assert_int_equal(g.place.start.column, 5);
    assert_non_null(strstr(g.message, "nothing_of_that_name"));
    char *text = dolc_diagnostics_text(d, "json");
    assert_non_null(strstr(text, g.code));
    dolc_string_free(text);
    assert_null(dolc_diagnostics_text(d, "yaml"));
    dolc_set_text(d, "a.dol", NULL, 0); /* from now on the file itself is read, but it does not
                                           exist */
    assert_int_equal(dolc_check(d), DOLC_ERRORS);
    dolc_free(d);
}

static void names_lead_to_their_declaration(void **state)
{
    (void)state;
    Dolc *d = dolc_new();
    dolc_add_source(d, "a.dol");
    set(d, "a.dol", good);
    assert_int_equal(dolc_check(d), DOLC_OK);
    uint32_t use = (uint32_t)(strstr(good, "twice(2)") - good);
    uint32_t declaration = (uint32_t)(strstr(good, "twice(x") - good);
    DolcPlace place, places[4];
    assert_int_equal(dolc_definition(d, "a.dol", use + 1, &place), 1);
    assert_int_equal(place.start.offset, declaration);
    assert_int_equal(place.end.offset, declaration + 5);
    assert_int_equal(dolc_references(d, "a.dol", declaration, places, 4), 2);
    assert_int_equal(places[0].start.offset, declaration);
    assert_int_equal(places[1].start.offset, use);
    assert_int_equal(dolc_references(d, "a.dol", declaration, places, 1), 2);
    assert_int_equal(dolc_definition(d, "a.dol", 0xFFFFFFFF, &place), 0);
    assert_int_equal(dolc_definition(d, "b.dol", 0, &place), 0);
    dolc_free(d);
}

static void warnings_and_cancelling(void **state)
{
    (void)state;
    Dolc *d = dolc_new();
    assert_int_equal(dolc_set_warning(d, "no-such-name"), -1);
    dolc_add_source(d, "a.dol");
    set(d, "a.dol",
        "module a @ 1.0.0\n\n// dolc:allow(unused-allow) of no use\n"
        "pub fun f() -> UInt64 {\n    1\n}\n");
    assert_int_equal(dolc_check(d), DOLC_OK);
    assert_int_equal(dolc_diagnostic_count(d), 1);
    assert_int_equal(dolc_set_warning(d, "error"), 0);
    assert_int_equal(dolc_check(d), DOLC_ERRORS);
    dolc_cancel(d);
    assert_int_equal(dolc_check(d), DOLC_CANCELLED);
    assert_int_equal(dolc_check(d), DOLC_ERRORS);
    dolc_free(d);
}

static void handles_know_nothing_of_each_other(void **state)
{
    (void)state;
    Dolc *a = dolc_new(), *b = dolc_new();
    dolc_add_source(a, "a.dol");
    dolc_add_source(b, "a.dol");
    set(a, "a.dol", good);
    set(b, "a.dol", "module a @ 1.0.0\n\npub fun broken( {\n");
    assert_int_equal(dolc_check(b), DOLC_ERRORS);
    assert_int_equal(dolc_check(a), DOLC_OK);
    assert_true(dolc_diagnostic_count(b) > 0);
    dolc_free(b);
    assert_int_equal(dolc_diagnostic_count(a), 0);
    dolc_free(a);
    dolc_free(NULL);
}

static const char rules[] = "module a @ 1.0.0\n\n"
                            "pub gene Pair {\n    has low: UInt32\n    has high: UInt32\n"
                            "    constraint ordered { this.low <= this.high }\n}\n";

static DolcStatus validate(DolcValidator *v, const char *json)
{
    return dolc_validate(v, json, strlen(json));
}

static void data_is_checked(void **state)
{
    (void)state;
    Dolc *d = dolc_new();
    dolc_add_source(d, "a.dol");
    set(d, "a.dol", rules);
    assert_null(dolc_validator(d, "a.Pair")); /* nothing has been checked */
    assert_int_equal(dolc_check(d), DOLC_OK);
    assert_null(dolc_validator(d, "a.Pear"));
    DolcValidator *one = dolc_validator(d, "Pair"), *all = dolc_validator(d, "List<a.Pair>");
    assert_non_null(one);
    assert_non_null(all);
    for (int round = 0; round < 3; round++) {
        assert_int_equal(validate(one, "{\"low\": 1, \"high\": 1}"), DOLC_OK);
        assert_int_equal(dolc_validator_diagnostic_count(one), 0);
        assert_null(dolc_validator_text(one, "json"));
        assert_int_equal(validate(one, "{\"low\": 2,\n \"high\": 1}"), DOLC_ERRORS);
        assert_int_equal(dolc_validator_diagnostic_count(one), 1);
        DolcDiagnostic g = dolc_validator_diagnostic(one, 0);
        assert_string_equal(g.code, "E0907");
        assert_string_equal(g.place.path, "<data>");
        assert_int_equal(g.place.start.line, 1);
        assert_non_null(strstr(g.message, "ordered"));
        char *text = dolc_validator_text(one, "text");
        assert_non_null(strstr(text, "a.dol:6:")); /* where the rule is */
        dolc_string_free(text);
        assert_int_equal(validate(all, "[{\"low\": 1, \"high\": 1}, 3]"), DOLC_ERRORS);
        assert_int_equal(validate(all, "[{\"low\": 1, \"high\": 1}]"), DOLC_OK);
    }
    /* The diagnostics of one validator stay as they are while another one checks a text. */
    assert_int_equal(validate(one, "\n\n{\"low\": 2, \"high\": 1}"), DOLC_ERRORS);
    assert_int_equal(validate(all, "[{\"low\": 1, \"high\": 1}, 3]"), DOLC_ERRORS);
    assert_int_equal(dolc_validator_diagnostic(one, 0).place.start.line, 3);
    assert_int_equal(dolc_validator_diagnostic(all, 0).place.start.line, 1);
    assert_int_equal(dolc_check(d), DOLC_OK); /* frees the validators */
    dolc_free(d);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(texts_are_checked_without_files),
        cmocka_unit_test(names_lead_to_their_declaration),
        cmocka_unit_test(warnings_and_cancelling),
        cmocka_unit_test(handles_know_nothing_of_each_other),
        cmocka_unit_test(data_is_checked),
    };
    setenv("DOLC_STDLIB", "stdlib", 1);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
