# RUN
# CHECKS: 25
# No diagnostic, violation or trap shows the value of a `@personal` field. Each case must fail with
# the given text, and must not show "4711", which only the personal values contain.
set -u
cd "$scratch" || exit 2
cat >users.dol <<'DOL'
module users

type Word = String where value.len() >= 12

type Loud = String where value.len() < 3 or trap(value)

gene Secret {
    @personal has pin: UInt16
}

gene User {
    has name: String where name.len() > 1
    @personal has password: String = "long enough" where password.len() >= 8
    @personal has word: Option<Word>
    @personal has loud: Option<Loud>
    @personal has age: Option<UInt8>
    @personal has born: Option<Timestamp>
    @personal has contacts: Map<String, Word> = {}
    has secret: Secret = Secret { pin: 0 } where secret == Secret { pin: 0 }
    has keyed: Map<Secret, Word> = {}
}

gene Card {
    @crdt(immutable) @personal has word: Word
    @crdt(pn_counter) @personal private has count: Int64
}

fun accept(user: User) -> Bool { true }
fun grow(secret: Secret) -> UInt16 { times(secret.pin) }
fun times(n: UInt16) -> UInt16 { n * 100 }
fun compare(secret: Secret) { assert(secret.pin == 1) }
fun tell(secret: Secret) { trap(secret.pin.to_string()) }
fun wrap(secret: Secret) -> Word { Word(secret.pin.to_string()) }
DOL

hidden() { # expected text, arguments of dolc
    want=$1
    shift
    if ! dolc "$@" >out 2>&1 && grep -qF -- "$want" out && ! grep -q 4711 out; then
        echo "ok $1: $want"
    else
        cat out
        echo "not ok $1: $want"
    fi
}

data() { # expected text, members of a user
    printf '{"name":"ab",%s}\n' "$2" >user.json
    hidden "$1" check users.dol --data user.json --as users.User
}

data 'at /password' '"password":"4711"'
data 'at /word' '"word":"4711"'
data 'at /loud' '"loud":"4711"'
data 'does not fit UInt8' '"age":4711'
data 'expected an integer' '"age":0.4711'
data 'is no time' '"born":"4711"'
data 'at /contacts' '"contacts":{"4711":"4711"}'
data 'at /secret' '"secret":{"pin":4711}'
data 'at /keyed/0/1' '"keyed":[[{"pin":4711},"short"]]'
data "did you mean 'password'" '"pasword":"4711"'
data 'this is not JSON' '"password":"4711" x'
printf '{"name":"a","password":"long enough 4711"}\n' >user.jsonl
hidden 'name = "a"' check users.dol --data user.jsonl --as users.User
hidden '"pointer":"/name"' check users.dol --data user.jsonl --as users.User --format json
printf '{"count":4711}\n' >card.json
hidden 'at /count' check users.dol --data card.json --as users.CardReplica
for place in '@personal gene G { has n: UInt8 }' '@personal type T = UInt8' \
    'enum E { @personal V(UInt8) }' '@personal fun f() {}'; do
    echo "$place" >place.dol
    hidden 'error[E0350]: `@personal` does not apply' check place.dol
done

call() { # expected text, function, argument
    hidden "$1" run users.dol --call "users.$2" --args "[$3]"
}

call '"path":"password"' accept '{"name":"ab","password":"4711"}'
call '"path":"contacts[' accept '{"name":"ab","contacts":{"4711":"4711"}}'
call '"kind":"overflow"' grow '{"pin":4711}'
call '"kind":"assert"' compare '{"pin":4711}'
call '"kind":"trap"' tell '{"pin":4711}'
call '"kind":"constraint"' wrap '{"pin":4711}'

if dolc run users.dol --call users.times --args '[4711]' 2>&1 | grep -q 4711; then
    echo "ok a call without personal data shows its values"
else
    echo "not ok a call without personal data shows its values"
fi
