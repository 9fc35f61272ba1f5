"""formats.py SCRATCH [--grammars]: checks the module `formats` against examples from the RFCs and
against Python's standard library. With --grammars, compares it with the package `abnf` instead,
which runs the grammars of the RFCs."""
import calendar
import datetime
import ipaddress
import json
import random
import subprocess
import sys
import uuid
from pathlib import Path

PROGRAM = """module probe
use formats.{ Date, DateTime, Email, Uri, Uuid }
pub fun emails(all: List<String>) -> List<Option<Email>> { all.map(|s| s.parse()) }
pub fun uris(all: List<String>) -> List<Option<Uri>> { all.map(|s| s.parse()) }
pub fun uuids(all: List<String>) -> List<Option<Uuid>> { all.map(|s| s.parse()) }
pub fun dates(all: List<String>) -> List<Option<Date>> { all.map(|s| s.parse()) }
pub fun times(all: List<String>) -> List<Option<DateTime>> { all.map(|s| s.parse()) }
pub fun days(all: List<Date>) -> List<(UInt64, UInt64, UInt64, Int64)> {
    all.map(|d| (d.year(), d.month(), d.day(), d.unix_days()))
}
pub fun instants(all: List<DateTime>) -> List<(Date, Int64, Int64, UInt64, Option<UInt64>)> {
    all.map(|t| (t.date(), t.offset_minutes(), t.unix_seconds(), t.nanosecond(),
        t.to_timestamp().map(|at| at.ms)))
}
pub fun ascending(all: List<DateTime>) -> List<Bool> {
    all.zip(all.skip(1)).map(|(a, b)| a.is_before(b) and not b.is_before(a) and not a.is_before(a))
}
pub fun written(all: List<UInt64>) -> List<Option<DateTime>> {
    all.map(|ms| DateTime::from_timestamp(Timestamp { ms }))
}
pub fun schemes(all: List<Uri>) -> List<String> { all.map(|uri| uri.scheme()) }
pub fun domains(all: List<Email>) -> List<String> { all.map(|email| email.domain()) }
"""

# For each function: valid texts, and invalid ones.
EXAMPLES = {
    # RFC 3696, section 3, with its errata; RFC 5321, sections 4.1.3 and 4.5.3.1.
    "emails": (
        ['"Abc@def"@example.com', '"Fred Bloggs"@example.com', r'"Joe.\\Blow"@example.com',
         "customer/department=shipping@example.com", "$A12345@example.com",
         "!def!xyz%abc@example.com", "_somename@example.com", "a@[123.255.37.2]",
         "a@[IPv6:2001:db8::1]", "a@localhost", "a" * 64 + "@b", "a@" + "b" * 63,
         "a@" + "b." * 125 + "bb"],
        ["", "a", "@b", "a@", ".a@b", "a.@b", "a..b@c", "a@b.", "a@-b", "a@b-", "a@b_c", "a b@c",
         "a@b@c", "Ada <a@b>", "é@b", "a@b\n", "a@[256.0.0.1]", "a@[::1]", '"a"b"@c',
         "a" * 65 + "@b", "a@" + "b" * 64, "a@" + "b." * 126 + "b"]),
    # RFC 3986, sections 1.1.2, 3 and 5.4.
    "uris": (
        ["ftp://ftp.is.co.za/rfc/rfc1808.txt", "ldap://[2001:db8::7]/c=GB?objectClass?one",
         "mailto:John.Doe@example.com", "news:comp.infosystems.www.servers.unix",
         "tel:+1-816-555-1212", "telnet://192.0.2.16:80/", "g:h", "http://a/b/c/d;p?q#s",
         "urn:oasis:names:specification:docbook:dtd:xml:4.1.2", "file:///etc/hosts", "a:",
         "foo://example.com:8042/over/there?name=ferret#nose", "http://u:p@[v7.x]/%7e"],
        ["", "//g", "/g", "g", "?y", "1a:b", "http://a b", "http://a/%7", "http://a/%zz",
         "http://a:b", "http://[::1", "http://a#b#c", "http://é", "http://a/\\", "http://a\n"]),
    # RFC 9562, sections 4, 5.9 and 5.10.
    "uuids": (
        ["f81d4fae-7dec-11d0-a765-00a0c91e6bf6", "00000000-0000-0000-0000-000000000000",
         "FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF"],
        ["f81d4fae7dec11d0a76500a0c91e6bf6", "{f81d4fae-7dec-11d0-a765-00a0c91e6bf6}"]),
    "dates": (["0000-02-29", "9999-12-31"],
              ["2026-1-31", "20260131", "2026-01-31T", "\u09e8026-01-31"]),
    # RFC 3339, sections 5.6 to 5.8 and appendix D.
    "times": (
        ["1985-04-12T23:20:50.52Z", "1996-12-19T16:39:57-08:00", "1990-12-31T23:59:60Z",
         "1990-12-31T15:59:60-08:00", "1937-01-01T12:00:27.87+00:20", "1985-04-12t23:20:50z",
         "1972-06-30T23:59:60.5-00:00", "2017-01-01T08:59:60+09:00", "0000-01-01T00:00:00+23:59",
         "2026-01-31T08:15:00.1234567890123Z"],
        ["1990-12-31T23:58:60Z", "1990-12-30T23:59:60Z", "1990-12-31T23:59:61Z",
         "1990-12-31T23:59:60+01:00", "2017-01-02T08:59:60+09:00", "1985-04-12 23:20:50Z",
         "1985-04-12T23:20:50", "1985-04-12T24:00:00Z", "1985-04-12T23:20Z",
         "1985-04-12T23:20:50.Z", "1985-04-12T23:20:50+0100", "1985-04-12T23:20:50+24:00",
         "1985-02-29T00:00:00Z", "1985-04-12T23:20:50Z\n"]),
}

# RFC 5321, section 4.1.2, without address literals.
MAILBOX = [
    'Mailbox = Local-part "@" Domain',
    'Domain = sub-domain *("." sub-domain)',
    "sub-domain = Let-dig [Ldh-str]",
    "Let-dig = ALPHA / DIGIT",
    'Ldh-str = *( ALPHA / DIGIT / "-" ) Let-dig',
    "Local-part = Dot-string / Quoted-string",
    'Dot-string = Atom *("." Atom)',
    "Atom = 1*atext",
    "Quoted-string = DQUOTE *QcontentSMTP DQUOTE",
    "QcontentSMTP = qtextSMTP / quoted-pairSMTP",
    "quoted-pairSMTP = %d92 %d32-126",
    "qtextSMTP = %d32-33 / %d35-91 / %d93-126",
]

rng = random.Random(1)
program = Path(sys.argv[1]) / "probe.dol"
UTC = datetime.timezone.utc


def check(name, function, inputs, expected):
    answers = []
    for at in range(0, len(inputs), 1500):  # the length of an argument is limited
        command = ["dolc", "run", program, "--call", "probe." + function, "--args",
                   json.dumps([inputs[at:at + 1500]])]
        answers += json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)
    wrong = [case for case in zip(inputs, answers, expected) if case[1] != case[2]]
    for case in wrong[:5]:
        print("%r gives %r instead of %r" % case)
    print("not ok" if wrong or len(answers) != len(expected) else "ok", name)


def check_syntax(name, function, texts, is_valid):
    """A valid text must come back unchanged."""
    expected = [text if is_valid(text) else None for text in texts]
    assert None in expected and any(expected)
    check(name, function, texts, expected)


def parses(parse):
    def is_valid(text):
        try:
            parse(text)
        except Exception:
            return False
        return True
    return is_valid


def edited(text, alphabet):
    for _ in range(rng.randrange(3)):
        at = rng.randrange(len(text) + 1)
        text = text[:at] + rng.choice(["", rng.choice(alphabet)]) + text[at + rng.randrange(2):]
    return text


def random_ipv6():
    groups = ["%x" % rng.getrandbits(rng.choice([4, 16])) for _ in range(rng.randrange(10))]
    if rng.randrange(3):
        groups.insert(rng.randrange(len(groups) + 1), "")
    if rng.randrange(3) == 0:
        groups.append(".".join(str(rng.randrange(270)) for _ in range(4)))
    text = ":" * (groups[:1] == [""]) + ":".join(groups) + ":" * (groups[-1:] == [""])
    return edited(text, "0:.f")


def check_addresses():
    texts = ["a://[%s]" % random_ipv6() for _ in range(1000)]
    check_syntax("IPv6 addresses", "uris", texts, parses(lambda s: ipaddress.IPv6Address(s[5:-1])))
    texts = [edited(str(uuid.UUID(int=rng.getrandbits(128))), "-gG0") for _ in range(200)]
    check_syntax("UUIDs", "uuids", texts, lambda s: parses(uuid.UUID)(s) and str(uuid.UUID(s)) == s)
    check("schemes", "schemes", ["HTTP://a:1", "urn:a:b"], ["http", "urn"])
    check("domains", "domains", ['"a@b"@Example.org'], ["example.org"])


def check_dates():
    texts = ["2023-%02d-%02d" % (month, day) for month in range(14) for day in range(33)]
    texts += ["%04d-02-29" % year for year in [*range(1900, 2101), *range(100, 10000, 100)]]
    is_date = parses(datetime.date.fromisoformat)
    check_syntax("calendar dates", "dates", texts, is_date)
    days = [datetime.date.fromisoformat(text) for text in texts if is_date(text)]
    check("parts of dates", "days", [day.isoformat() for day in days],
          [[d.year, d.month, d.day, (d - datetime.date(1970, 1, 1)).days] for d in days])


def random_zone():
    return datetime.timezone(datetime.timedelta(minutes=rng.randint(-1439, 1439)))


def check_instants():
    seconds = [0, -1] + [rng.randint(-62 * 10**9, 253 * 10**9) for _ in range(200)]
    times = [datetime.datetime.fromtimestamp(s, random_zone())
             .replace(microsecond=rng.choice([0, rng.randrange(10**6)])) for s in seconds]
    check("parts of times", "instants", [t.isoformat() for t in times],
          [[t.date().isoformat(), t.utcoffset() // datetime.timedelta(minutes=1), s,
            t.microsecond * 1000, s * 1000 + t.microsecond // 1000 if s >= 0 else None]
           for s, t in zip(seconds, times)])
    order = ["1991-01-01T00:59:59+01:00", "1990-12-31T23:59:59.0000000019Z",
             "1990-12-31t23:59:59.9z", "1990-12-31T23:59:60Z", "1990-12-31T16:00:00-08:00"]
    check("order of times", "ascending", order, [True] * 4)
    check("times from timestamps", "written", [250, 253402300799999, 253402300800000],
          ["1970-01-01T00:00:00.250Z", "9999-12-31T23:59:59.999Z", None])


def check_leap_seconds():
    valid = {}
    for year in (1900, 2000, 2023, 2024):
        for month in range(1, 13):
            last = calendar.monthrange(year, month)[1]
            for day, minute in (last, 59), (last - 1, 59), (last, 58):
                at = datetime.datetime(year, month, day, 23, minute, tzinfo=UTC)
                for zone in UTC, random_zone():
                    text = at.astimezone(zone).isoformat()
                    valid[text[:17] + "60" + text[19:]] = (day, minute) == (last, 59)
    check_syntax("leap seconds", "times", list(valid), valid.get)


def check_grammars():
    import abnf
    from abnf.grammars import rfc3986, rfc5322

    # The package would take "1.2.3.4567" for an IPv4 address and never try it as a name.
    rfc3986.Rule("host").first_match_alternation = False

    class Smtp(abnf.Rule):
        pass

    for rule in MAILBOX:
        Smtp.create(rule)
    Smtp("atext", rfc5322.Rule("atext").definition)
    ascii_ = [chr(c) for c in range(31, 128)] + list('./:@"%[]-' * 6)
    texts = [edited(rng.choice(EXAMPLES["uris"][0]), ascii_) for _ in range(400)]
    check_syntax("the grammar of URIs", "uris", texts, parses(rfc3986.Rule("URI").parse_all))
    texts = [edited(rng.choice(EXAMPLES["emails"][0][:7]), ascii_) for _ in range(400)]
    check_syntax("the grammar of mailboxes", "emails", texts, parses(Smtp("Mailbox").parse_all))


def main():
    program.write_text(PROGRAM)
    if "--grammars" in sys.argv:
        check_grammars()
        return
    for function, (valid, invalid) in EXAMPLES.items():
        check_syntax("examples of " + function, function, valid + invalid, valid.__contains__)
    check_addresses()
    check_dates()
    check_instants()
    check_leap_seconds()


main()
