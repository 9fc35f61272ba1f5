libdolc_sources += \
    compiler/regex/alphabet.c compiler/regex/charset.c compiler/regex/charset.h \
    compiler/regex/determinize.c compiler/regex/escape.c compiler/regex/inner.h \
    compiler/regex/language.c compiler/regex/language.h compiler/regex/minimize.c \
    compiler/regex/nfa.c compiler/regex/parse.c compiler/regex/parse.h compiler/regex/regex.c \
    compiler/regex/regex.h compiler/regex/sampler.c compiler/regex/sampler.h compiler/regex/table.c \
    compiler/regex/unicode.c compiler/regex/unicode_tables.h
EXTRA_DIST += compiler/regex/unicode_tables.py
