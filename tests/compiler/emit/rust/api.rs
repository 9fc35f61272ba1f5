//! Tests the crate of sample.dol. The expected values are worked out by hand.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::panic::{catch_unwind, AssertUnwindSafe};

use sample::dol::{self, Host, HostError, Segment, ValidationError};
use sample::r#dyn::{PairUInt8Point, Point};
use sample::*;

fn places(error: ValidationError) -> Vec<(String, &'static str)> {
    error.issues().iter().map(|issue| (issue.pointer.clone(), issue.code)).collect()
}

fn strings(items: &[&str]) -> Vec<String> {
    items.iter().map(|item| item.to_string()).collect()
}

fn account(password: &str) -> Result<Account, ValidationError> {
    Account::try_new(AccountFields_::with_defaults("ann".parse()?, password.into()))
}

#[test]
fn constants() {
    assert_eq!((LIMIT, RATIO, GREETING, LETTER), (i64::MIN, 0.1, "\"é\"\r\n\\", 'é'));
    assert_eq!(*PRIMES, [(2, "two".into()), (3, "three".into())]);
}

#[test]
fn construction_is_checked() {
    assert_eq!(Slug::try_new("12345678").unwrap().len(), 8);
    assert!(Slug::try_new("123456789").is_err() && "".parse::<Slug>().is_err());
    assert_eq!(*Percent::try_new(100).unwrap(), 100);
    assert!(Percent::try_from(101).is_err());
    assert_eq!(*Level::try_new(LevelKind::Low(9)).unwrap(), LevelKind::Low(9));
    assert!(Level::try_new(LevelKind::Low(10)).is_err());
    let mut fields = HeadersFields::with_defaults("h".into());
    fields.others.insert("age".into(), 3);
    let headers = Headers::try_new(fields.clone()).unwrap();
    assert_eq!(headers.to_json().unwrap(), r#"{"host":"h","age":3}"#);
    fields.others.insert("host".into(), 4);
    assert!(Headers::try_new(fields).is_err());
    let state = TillStateFields { sales: vec![1_000_000, 1], stock: BTreeMap::new() };
    assert_eq!(TillState::try_new(state).unwrap_err().issues()[0].code, "law");
}

#[test]
fn defaults() {
    let account = account("long enough").unwrap();
    assert_eq!((*account.share, &account.tags, &account.note), (50, &strings(&["new"]), &None));
    assert_eq!(Account::from_json(r#"{"name":"ann","password":"long enough"}"#), Ok(account));
}

#[test]
fn personal_values_are_never_shown() {
    let error = account("hunter2").unwrap_err();
    assert!(!format!("{error} {error:?}").contains("hunter2"));
    assert_eq!(places(error), [("/password".into(), "constraint")]);
    assert_eq!(
        format!("{:?}", account("long enough").unwrap()),
        r#"Account { name: "ann", password: <personal>, share: 50, tags: ["new"], note: None }"#
    );
    let login = Login::Basic { user: "ann".into(), secret: "hunter2".into() };
    assert_eq!(format!("{login:?}"), r#"Basic { user: "ann", secret: <personal> }"#);
}

#[test]
fn issues() {
    let error = Account::from_json("{\"name\":\"ann\",\"password\":\"12345678\",\n\"share\":101}");
    let issue = error.unwrap_err().issues()[0].clone();
    assert_eq!((issue.pointer.as_str(), issue.code), ("/share", "constraint"));
    assert_eq!(issue.gene.as_deref(), Some("sample.Percent"));
    assert_eq!(issue.condition.as_deref(), Some("value <= 100"));
    assert_eq!((issue.values, issue.position), (strings(&["value = 101"]), Some((2, 9))));
    let error = Tree::from_json(r#"{"value":1,"children":[7]}"#).unwrap_err();
    assert_eq!(error.issues()[0].path, [Segment::Key("children".into()), Segment::Index(0)]);
    assert!(!error.is_truncated());
    let error = dol::from_json::<Vec<String>>(format!("[{}1]", "1,".repeat(500))).unwrap_err();
    assert_eq!((error.issues().len(), error.is_truncated()), (100, true));
    assert_eq!(Slug::from_json(b"\"\xff\"").unwrap_err().issues()[0].code, "syntax");
}

#[test]
fn every_kind_of_value() {
    let value = Everything {
        small: (true, -2, 3, -4, 0.1),
        nested: Some(None),
        outcome: Err("no".into()),
        long: Tuple13(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, u64::MAX),
        nothing: Nothing {},
        logins: [(2, Login::Token(7, '€')), (-1, Login::Anonymous)].into(),
        labels: BTreeSet::from([Label("b".into()), Label("".into())]),
        pair: PairUInt8Point { first: 1, second: Point { x: 0.5, y: -2.0 } },
        wait: prelude::Duration { ms: 3000 },
    };
    let json = concat!(
        r#"{"small":[true,-2,3,-4,0.1],"nested":{"Some":null},"outcome":{"Err":"no"},"#,
        r#""long":[1,2,3,4,5,6,7,8,9,10,11,12,18446744073709551615],"nothing":{},"#,
        r#""logins":{"-1":"anonymous","2":{"Token":[7,"€"]}},"labels":["","b"],"#,
        r#""pair":{"first":1,"second":{"x":0.5,"y":-2.0}},"wait":{"ms":3000}}"#
    );
    assert_eq!(value.to_json().unwrap(), json);
    assert_eq!(Everything::from_json(json).unwrap(), value);
    assert_eq!(echo(&value).unwrap(), value);
}

/// DOL searches a map by bisection, so a key is found only if Rust has sorted the keys alike.
#[test]
fn keys_have_the_order_of_dol() {
    let keys = [None, Some(""), Some("Z"), Some("a"), Some("ab"), Some("é"), Some("𝄞")];
    let table: BTreeMap<_, u8> = keys.iter().map(|key| key.map(String::from)).zip(0..).collect();
    for (key, value) in &table {
        assert_eq!(look_up(&table, key).unwrap(), Some(*value));
    }
}

#[test]
fn deep_values() {
    let nest = |depth| {
        let leaf = Tree { value: 1, children: vec![] };
        (1..depth).fold(leaf, |tree, _| Tree { value: 2, children: vec![tree] })
    };
    assert_eq!(Tree::from_json(nest(200).to_json().unwrap()).unwrap().total().unwrap(), 399);
    assert_eq!(nest(1001).total().unwrap_err().kind(), "depth_limit");
    assert!(Tree::from_json(r#"{"value":1,"children":["#.repeat(100_000)).is_err());
}

#[test]
fn names() {
    let value = Some_ { r#ref: 1, crate_: 2, max_size: 3, max_size_: 4 };
    assert_eq!(value.to_json().unwrap(), r#"{"ref":1,"crate":2,"maxSize":3,"max_size":4}"#);
    assert_eq!(AccountFields { mine: true }.to_json().unwrap(), r#"{"mine":true}"#);
    assert_eq!(account("long enough").unwrap().to_json_().unwrap(), 7);
    assert_eq!(r#dyn::r#unsafe(4).unwrap(), 5);
}

#[test]
fn traps() {
    assert_eq!(divide(-7, 2).unwrap(), -3);
    let trap = divide(7, 0).unwrap_err();
    assert_eq!(trap.kind(), "division_by_zero");
    assert!(trap.location().starts_with("sample.dol:"));
    let trap = percent(101).unwrap_err();
    assert_eq!(
        (trap.kind(), trap.violations()[0].condition.as_str()),
        ("constraint", "value <= 100")
    );
}

#[test]
fn mutable_arguments() {
    let (mut a, mut b) = (strings(&["one", "two"]), strings(&["three"]));
    assert_eq!(exchange(&mut a, &mut b, true).unwrap_err().kind(), "assert");
    assert_eq!(exchange(&mut a, &mut b, false).unwrap(), ["one", "two"]);
    assert_eq!((a, b), (strings(&["three"]), strings(&["one", "two"])));
    let mut account = account("long enough").unwrap();
    account.rename(&"bob".parse().unwrap()).unwrap();
    assert_eq!((account.name.as_str(), account.password.as_str()), ("bob", "long enough"));
}

/// Charges one cent for each byte of the item's name.
#[derive(Default)]
struct Shop {
    announced: Vec<String>,
}

impl Host for Shop {
    fn price(&mut self, item: String, point: Point) -> Result<(u64, Vec<String>), HostError> {
        // Calls the crate while a call is running, and traps there.
        assert!(divide(1, 0).is_err());
        match item.as_str() {
            "error" => Err(std::fmt::Error.into()),
            "panic" => std::panic::resume_unwind(Box::new(17)),
            "gold" => Ok((2_000_000, vec![])),
            _ => Ok((item.len() as u64, vec![format!("{item} at {}", point.y)])),
        }
    }

    fn announce(&mut self, text: String) {
        if text == "late panic" {
            std::panic::resume_unwind(Box::new(18));
        }
        self.announced.push(text);
    }
}

#[test]
fn host_functions() {
    assert_eq!(quote(&mut Shop::default(), "tea").unwrap(), ["tea at 2", "other at 4"]);
    let trap = quote(&mut Shop::default(), "error").unwrap_err();
    assert_eq!((trap.kind(), trap.message()), ("host", std::fmt::Error.to_string().as_str()));
    assert!(trap.source().unwrap().is::<std::fmt::Error>());
}

#[test]
fn a_failed_call_leaves_a_system_unchanged() {
    let (mut till, mut shop) = (Till::new().unwrap(), Shop::default());
    till.sell(&mut shop, "tea").unwrap();
    let before = till.state();
    assert_eq!(till.sell(&mut shop, "gold").unwrap_err().kind(), "law");
    assert_eq!(till.sell(&mut shop, "error").unwrap_err().kind(), "host");
    let mut panic = |item| catch_unwind(AssertUnwindSafe(|| till.sell(&mut shop, item)));
    assert_eq!(panic("panic").unwrap_err().downcast_ref(), Some(&17));
    assert_eq!((till.state(), &shop.announced), (before, &strings(&["tea"])));
    // An effect is delivered after the state has been committed.
    let outcome = catch_unwind(AssertUnwindSafe(|| till.sell(&mut shop, "late panic")));
    assert_eq!(outcome.unwrap_err().downcast_ref(), Some(&18));
    assert_eq!(till.total().unwrap(), 3 + 10);
}

#[test]
fn constructors_of_systems() {
    assert_eq!(Till::open(5).unwrap().unwrap().total().unwrap(), 5);
    assert_eq!(Till::open(0).unwrap().unwrap_err(), "zero");
    assert!(Till::maybe(true).unwrap().is_some() && Till::maybe(false).unwrap().is_none());
    assert_eq!(Till::from_snapshot(&[9]).unwrap_err().kind(), "input");
}

/// libdol stores long lists and maps as trees.
#[test]
fn large_states_and_threads() {
    let mut till = Till::new().unwrap();
    let items: Vec<String> = (0..3000).map(|n| n.to_string()).collect();
    std::thread::scope(|scope| {
        scope
            .spawn(|| items.iter().for_each(|item| till.sell(&mut Shop::default(), item).unwrap()));
    });
    let state = till.state();
    assert!(state.sales.iter().copied().eq(items.iter().map(|item| item.len() as u64)));
    assert_eq!(state.stock, items.iter().cloned().zip(0..).collect());
    std::thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| assert_eq!(till.total().unwrap(), 10 + 2 * 90 + 3 * 900 + 4 * 2000));
        }
    });
    let restored = Till::from_snapshot(&till.snapshot().unwrap()).unwrap();
    assert_eq!(restored.state(), state);
    assert_eq!(Till::from_state(&state).unwrap().state_hash(), till.state_hash());
    assert_ne!(Till::new().unwrap().state_hash(), till.state_hash());
}
