# RUN
# CHECKS: 12
# BUILD: optimized
# NEEDS: readelf
# Checks that the programs have the exploit mitigations that configure enables by default.
set -u
flags=$(sed -n 's/^DOLC_CFLAGS = //p' "$builddir/Makefile")
[ -n "$flags" ] || { echo "this build was not made by configure"; exit 77; }
if grep -q '^ac_cs_config=.*disable-hardening' "$builddir/config.status"; then
    echo "configured with --disable-hardening"
    exit 77
fi
has() { # NAME PATTERN
    grep -Eq "$2" "$scratch/elf" || printf 'not '
    echo "ok $program has $1"
}
for program in dolc enr; do
    file=$builddir/.libs/$program # where libtool puts a program that uses a shared library
    [ -f "$file" ] || file=$builddir/$program
    readelf -W -l -d --dyn-syms "$file" >"$scratch/elf"
    has "position-independent code" 'FLAGS_1.* PIE'
    has "read-only relocations" GNU_RELRO
    has "immediate binding" 'BIND_NOW|FLAGS_1.* NOW'
    has "a non-executable stack" 'GNU_STACK.* RW +0x'
    has "a stack protector" __stack_chk_fail
    if grep -Eq '^CFLAGS = (.* )?-O[1-3s]?( |$)' "$builddir/Makefile"; then
        has "fortified library calls" 'printf_chk'
    else
        skipping "_FORTIFY_SOURCE needs optimization"
    fi
done
