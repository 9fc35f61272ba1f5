# RUN
# BUILD: optimized
# NEEDS: python3
# No directory may include or import a higher layer. The rules for compiler/ are below; layering.py
# has those for runtime/ and specs/.
set -u
cd "$srcdir/compiler" || exit 2
base="util"; source="$base source"; syntax="$source syntax"; sema="$syntax regex sema"
hir="$sema hir"; emit="$hir emit"
all="$emit eval jit data solver breaking explore prove testing fmt doc lsp driver"
for folder in solver regex source syntax sema hir fmt doc eval breaking explore prove testing emit/c \
    emit/wasm emit/llvm emit/schema emit/package emit/python emit/rust jit data driver lsp; do
    [ -d "$folder" ] || continue
    case $folder in
    source) may=$source ;; syntax) may=$syntax ;; sema) may=$sema ;;
    regex) may="$base regex" ;;
    solver) may="$base solver" ;; prove) may="$hir eval testing explore solver prove" ;;
    explore) may="$hir eval testing jit explore" ;;
    hir) may=$hir ;; eval) may="$hir eval" ;; testing) may="$hir eval testing" ;;
    fmt) may="$syntax fmt" ;; jit) may="$hir eval emit jit dol" ;; data) may="$hir eval jit data" ;;
    breaking) may="$hir eval solver prove breaking" ;;
    doc) may="$sema fmt doc" ;; emit/llvm) may="$hir emit/c emit/llvm" ;;
    emit/schema) may="$hir eval $folder" ;;
    emit/package) may="$hir emit/c $folder" ;;
    emit/python | emit/rust) may="$hir emit/c emit/schema emit/package $folder" ;;
    emit/*) may="$hir $folder" ;; *) may=$all ;;
    esac
    pattern=$(printf '%s' "$may" | tr ' ' '|')
    if find "$folder" -name '*.[chy]' -o -name '*.re' -o -name '*.def' | xargs grep -nE '#include "[a-z_/]+/' |
        grep -vE "#include \"(($pattern)/|(emit/(calls|layout|personal|targets)|dol/match|dol/read_time)\.h)"; then
        echo "not ok layering of $folder (it may include: $may)"
    else
        echo "ok layering of $folder"
    fi
done
python3 "$srcdir/tests/tidy/layering.py" "$srcdir"
