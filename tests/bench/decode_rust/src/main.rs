//! Prints microseconds of processor time for each order, as the best of several rounds.

use std::hint::black_box;

use serde::Deserialize;

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Status {
    Open,
    Paid,
    Shipped,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Line {
    sku: String,
    quantity: u32,
    cents: u32,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[allow(dead_code)] // no rule reads `status`, `express` or `note`
struct Order {
    id: u64,
    customer: String,
    status: Status,
    #[serde(default)]
    express: bool,
    note: Option<String>,
    lines: Vec<Line>,
    total: u32,
}

fn is_valid(order: &Order) -> bool {
    let line_is_valid = |line: &Line| {
        (1..=32).contains(&line.sku.len())
            && (1..=1000).contains(&line.quantity)
            && line.cents <= 1_000_000
    };
    let amount = |line: &Line| u64::from(line.quantity) * u64::from(line.cents);
    order.id > 0
        && (1..=64).contains(&order.customer.len())
        && !order.lines.is_empty()
        && order.lines.iter().all(line_is_valid)
        && u64::from(order.total) == order.lines.iter().map(amount).sum::<u64>()
}

/// Each returns whether the text is a valid order.
const READERS: [fn(&[u8]) -> bool; 3] = [
    |json| black_box(serde_json::from_slice::<Order>(json)).is_ok_and(|order| is_valid(&order)),
    |json| black_box(orders::Order::from_json(json)).is_ok(),
    |json| black_box(serde_json::from_slice::<orders::Order>(json)).is_ok(),
];

/// Returns an order whose total is too high by `error` cents.
fn order(lines: u32, error: u32) -> String {
    let (quantity, cents) = (|n| n % 7 + 1, |n| n * 37 % 9000 + 100);
    let line =
        |n| format!(r#"{{"sku":"SKU-{n:05}","quantity":{},"cents":{}}}"#, quantity(n), cents(n));
    let total = (0..lines).map(|n| quantity(n) * cents(n)).sum::<u32>() + error;
    let lines = (0..lines).map(line).collect::<Vec<_>>().join(",");
    let head = r#""id":4711,"customer":"Ada Lovelace","status":"paid","express":true,"note":null"#;
    format!(r#"{{{head},"lines":[{lines}],"total":{total}}}"#)
}

fn microseconds() -> f64 {
    extern "C" {
        fn clock() -> std::ffi::c_long;
    }
    // SAFETY: clock has no preconditions. POSIX fixes its unit as one microsecond.
    unsafe { clock() as f64 }
}

fn main() {
    println!(
        "Rust, JSON bytes to a validated value: microseconds, and the ratio to the first column"
    );
    println!(
        "{:>6} {:>26} {:>20} {:>24}",
        "lines", "serde_json, rules by hand", "DOL from_json", "DOL through serde_json"
    );
    for lines in [3, 200, 3000] {
        let (json, wrong, repeats) = (order(lines, 0), order(lines, 1), 60_000 / lines);
        assert!(READERS.iter().all(|read| read(json.as_bytes()) && !read(wrong.as_bytes())));
        let mut best = [f64::MAX; READERS.len()];
        for _ in 0..15 {
            for (read, best) in READERS.iter().zip(&mut best) {
                let start = microseconds();
                (0..repeats).for_each(|_| assert!(read(black_box(json.as_bytes()))));
                *best = best.min((microseconds() - start) / f64::from(repeats));
            }
        }
        let [by_hand, direct, serde] =
            best.map(|time| format!("{time:.2} ({:.2})", time / best[0]));
        println!("{lines:>6} {by_hand:>26} {direct:>20} {serde:>24}");
    }
}
