# RUN
# CHECKS: 3
# NEEDS: cc
# dolc must refuse an incompatible Binaryen before it calls any of its functions.
cd "$scratch" || exit 2
grep -q 'define HAVE_BINARYEN' "$builddir/config.h" || { echo "no WASM target"; exit 77; }
echo 'fun twice(n: UInt64) -> UInt64 { n * 2 }' >twice.dol
remedy=$srcdir/tests/compiler/emit/wasm/versions_remedy.err
used=$(grep -o 'F([A-Z][A-Za-z0-9]*)' "$srcdir/compiler/emit/wasm/binaryen.h" | sed 's/F(//; s/)//' | sort -u)

# refused NAME REASON FUNCTION...: the library also has every function that dolc uses.
refused() {
    name=$1 reason=$2
    shift 2
    printf 'void Binaryen%s(void) { __builtin_trap(); }\n' $used "$@" >fake.c
    cc -shared -fPIC -o libbinaryen.so fake.c || exit 2
    LD_LIBRARY_PATH=$scratch dolc twice.dol --target wasm -o twice.wasm >log 2>&1
    if [ $? = 1 ] && grep -q "E0872.*$reason" log && grep note: log | cmp -s - "$remedy"; then
        echo "ok $name"
    else
        echo "not ok $name"
        cat log
    fi
}
refused "version 106 is refused" 'not supported' RefIs
refused "version 110 is refused" 'not supported' FeatureExtendedConst RefIs FeatureStrings
refused "version 117 is refused" 'not supported' FeatureExtendedConst FeatureStrings
