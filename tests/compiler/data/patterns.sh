# RUN
# CHECKS: 15
# NEEDS: bash
# --data reads the files that Bash finds for the same pattern.
cd "$scratch" || exit 2
printf 'module m\ngene G {\n    has a: Int32\n}\n' >m.dol
for directory in t t/a t/a/a t/a/b/c t/b t/.hidden 't/x y'; do
    mkdir -p "$directory"
    for name in a bb .c '*'; do echo '{}' >"$directory/$name.json"; done
done

agrees() { # argument of --data, pattern for Bash
    dolc check m.dol --as m.G --max-errors 1000 --data "$1" 2>&1 |
        sed -n '/cannot read/p; s/:1:1: error.*//p' | sort >found
    bash -O globstar -c "printf '%s\n' $2" | grep '\.json$' | sort -u >wanted
    [ -s wanted ] && diff wanted found && echo "ok $1" || echo "not ok $1"
}
for pattern in 't/*.json' 't/*/?.json' 't/**/*.json' '**/bb.json' 't/**/a/**/a.json' 't/**' \
    't/[!a]/*.json' 't/**/.*.json' 't/.hidden/**/*.json'; do
    agrees "$pattern" "$pattern"
done
touch t/README t/dol.toml
agrees t 't/**'
ln -s .. t/a/cycle
agrees t/ 't/**'
mkdir t/b/d.json
agrees 't/b/*.json' 't/b/[!d]*.json'

refused() { # argument of --data, message
    dolc check m.dol --as m.G --data "$1" 2>err
    [ $? -eq 2 ] && grep -q "$2" err && echo "ok $1 is refused" || echo "not ok $1: $(cat err)"
}
mkdir empty
refused 't/**.json' 'whole component'
refused 't/**/*.yaml' 'no such file'
refused empty 'contains no'
