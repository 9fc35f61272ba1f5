//! Tests `Serialize` and `Deserialize` with a text format and a binary one.

use std::collections::BTreeMap;

use sample::wanted::Job;
use sample::{Account, Headers, Label, Login, Percent, Tree};
use serde::de::IntoDeserializer;
use serde::Deserialize;
use serde_json::json;

mod verdicts;

#[test]
fn verdicts_are_those_of_the_table() {
    for (verdict, text) in verdicts::rows() {
        let accepted = serde_json::from_str::<Job>(&text).is_ok();
        assert_eq!(accepted, verdict == "valid", "{text}");
    }
}

#[test]
fn errors_name_the_place_and_the_rule() {
    let error = serde_json::from_str::<Vec<Account>>(r#"[{"name":"a","password":"hunter2"}]"#);
    let message = error.unwrap_err().to_string();
    assert!(message.starts_with("/password: ") && message.contains("must have at least 8 "));
    assert!(!message.contains("hunter2"));
    assert!(serde_json::from_str::<Headers>(r#"{"host":"a","host":"b"}"#).is_err());
}

#[test]
fn values_have_the_shape_of_to_json() {
    let text = "\"\\\u{0}\u{8}\t\n\u{c}\r\u{1f}\u{7f}/é\u{2028}𝄞";
    assert_eq!(serde_json::to_value(Label(text.into())).unwrap(), json!(text));
    assert_eq!(serde_json::from_value::<Label>(json!(text)).unwrap().0, text);
    let token = json!({"Token": [u64::MAX, "€"]});
    assert_eq!(serde_json::to_value(Login::Token(u64::MAX, '€')).unwrap(), token);
    let job = json!({"$id": "a", "trigger": {"kind": "webhook", "url": "https://example.org",
        "payload": [null, true, false, -1, 0.5, {}, [], {"": ""}]}});
    let value: Job = serde_json::from_value(job.clone()).unwrap();
    assert_eq!(serde_json::to_value(value).unwrap(), job);
}

#[test]
fn an_object_cannot_pose_as_a_number() {
    for digits in ["5", r"\u0035"] {
        let text = format!(r#"{{"$serde_json::private::Number":"{digits}"}}"#);
        assert!(serde_json::from_str::<Percent>(&text).is_err());
        assert!(serde_json::from_reader::<_, Percent>(text.as_bytes()).is_err());
    }
    let object = json!({"$serde_json::private::Number": "5"});
    assert!(Percent::deserialize(&object).is_err());
    assert!(serde_json::from_value::<Percent>(object).is_err());
    assert!(serde_json::from_str::<Percent>("5.0").is_ok());
    assert!(serde_json::from_value::<Percent>(json!(5.0)).is_ok());
}

#[test]
fn messagepack() {
    let tree = Tree { value: -3, children: vec![Tree { value: 300, children: vec![] }] };
    let bytes = rmp_serde::to_vec(&tree).unwrap();
    assert_eq!(
        bytes,
        b"\x82\xa5value\xfd\xa8children\x91\x82\xa5value\xcd\x01\x2c\xa8children\x90"
    );
    assert_eq!(rmp_serde::from_slice::<Tree>(&bytes).unwrap(), tree);
    assert!(rmp_serde::from_slice::<Percent>(&[101]).is_err());
    // {"host": "h", 7: 8}
    let headers: Headers = rmp_serde::from_slice(b"\x82\xa4host\xa1h\x07\x08").unwrap();
    assert_eq!(headers.others, BTreeMap::from([("7".into(), 8)]));
    let error = rmp_serde::from_slice::<Tree>(&[0x91; 100_000]).unwrap_err();
    assert!(error.to_string().contains("more than 256 levels"));
}

#[test]
fn floats_that_are_not_finite() {
    let fields = BTreeMap::from([("x", f64::NEG_INFINITY), ("y", f64::NAN)]);
    let point: Result<_, serde::de::value::Error> =
        sample::r#dyn::Point::deserialize(fields.into_deserializer());
    assert!(point.is_ok_and(|point| point.x == f64::NEG_INFINITY && point.y.is_nan()));
}
