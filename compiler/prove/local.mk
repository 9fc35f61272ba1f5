# Sources of prove/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/prove/accept.c \
    compiler/prove/cache.c \
    compiler/prove/concrete.c \
    compiler/prove/content.c \
    compiler/prove/decide.c \
    compiler/prove/functions.c \
    compiler/prove/genes.c \
    compiler/prove/inner.h \
    compiler/prove/inputs.c \
    compiler/prove/laws.c \
    compiler/prove/program_cache.c \
    compiler/prove/prove.c compiler/prove/prove.h \
    compiler/prove/report.c \
    compiler/prove/sym.c compiler/prove/sym.h \
    compiler/prove/sym_map.c \
    compiler/prove/symex.c compiler/prove/symex.h \
    compiler/prove/symex_expr.c \
    compiler/prove/symex_float.c \
    compiler/prove/symex_loop.c \
    compiler/prove/symex_prim.c \
    compiler/prove/symex_stmt.c \
    compiler/prove/symex_sum.c \
    compiler/prove/symex_valid.c

# A checksum of dolc's sources. Cached verdicts are valid only for the dolc that computed them.
BUILT_SOURCES += compiler/prove/identity.h
CLEANFILES += compiler/prove/identity.h

compiler/prove/cache.lo: compiler/prove/identity.h

compiler/prove/identity.h: $(libdolc_sources)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && cat $^ | cksum | \
	    sed 's/\([0-9]*\) \([0-9]*\)/#define PROVER_IDENTITY "\1-\2"/' >$@.tmp && mv $@.tmp $@
