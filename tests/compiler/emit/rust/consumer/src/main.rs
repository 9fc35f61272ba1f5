//! usage: consumer COUNT. Reads COUNT randomly changed texts for each of three types.

use std::fmt::Debug;

use serde::{de::DeserializeOwned, Serialize};

const PIECES: [&[u8]; 14] = [
    b"\"",
    b"\\",
    b"{",
    b"}",
    b"[",
    b"]",
    b",",
    b"null",
    b"1e400",
    b"-0",
    b"\\ud800",
    b"\xff",
    b"\xc3\xa9",
    b"4294967296",
];

/// Marsaglia's xorshift64.
fn below(state: &mut u64, bound: usize) -> usize {
    *state ^= *state << 13;
    *state ^= *state >> 7;
    *state ^= *state << 17;
    (*state % bound as u64) as usize
}

fn change(state: &mut u64, text: &mut Vec<u8>) {
    let at = below(state, text.len());
    match below(state, 4) {
        0 => text[at] = below(state, 256) as u8,
        1 => text[at] = b'0' + below(state, 10) as u8,
        2 => drop(text.remove(at)),
        _ => drop(text.splice(at..at, PIECES[below(state, PIECES.len())].iter().copied())),
    }
}

fn fuzz<T, E>(
    count: u32,
    seed: &str,
    read: fn(&[u8]) -> Result<T, E>,
    write: fn(&T) -> Result<String, E>,
) where
    T: PartialEq + Debug + Serialize + DeserializeOwned,
    E: Debug + ToString,
{
    let (mut state, mut valid) = (0x9e37_79b9_7f4a_7c15, 0);
    for round in 0..count {
        let mut text = seed.as_bytes().to_vec();
        (0..=round % 3).for_each(|_| change(&mut state, &mut text));
        let through_serde = serde_json::from_slice::<T>(&text);
        match read(&text) {
            Ok(value) => {
                valid += 1;
                assert_eq!(read(write(&value).unwrap().as_bytes()).unwrap(), value);
                // Writing may fail for a number that only a `Json` can hold, but must not panic.
                let _ = serde_json::to_string(&value);
            }
            Err(error) => {
                assert!(!error.to_string().is_empty());
                assert!(through_serde.is_err(), "{}", String::from_utf8_lossy(&text));
            }
        }
    }
    assert!(valid > 0 && valid < count, "{valid} of {count} texts are valid");
}

fn main() {
    let count = std::env::args().nth(1).and_then(|count| count.parse().ok()).expect("a count");
    let order = include_str!("../../orders/rust/orders.jsonl").lines().next().expect("an order");
    fuzz(count, order, |text| orders::Order::from_json(text), orders::Order::to_json);
    let job = concat!(
        r#"{"$id":"a","runs-on":"arm/v8","command":["make","all"],"later":[{}],"retries":3,"#,
        r#""trigger":{"url":"https://example.org/h","payload":{"n":[1.5,"\n"]},"kind":"webhook"}}"#
    );
    fuzz(count, job, |text| sample::wanted::Job::from_json(text), sample::wanted::Job::to_json);
    let everything = concat!(
        r#"{"small":[true,-2,3,-4,0.1],"nested":{"Some":7},"outcome":{"Err":"no"},"nothing":{},"#,
        r#""long":[1,2,3,4,5,6,7,8,9,10,11,12,13],"#,
        r#""logins":{"1":"anonymous","2":{"Token":[7,"€"]}},"#,
        r#""labels":["a","b"],"pair":{"first":1,"second":{"x":0.5,"y":-2.0}},"wait":"3s"}"#
    );
    fuzz(
        count,
        everything,
        |text| sample::Everything::from_json(text),
        sample::Everything::to_json,
    );
}
