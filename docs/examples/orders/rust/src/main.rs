//! Reads one order from each line of standard input, and prints its price or its issues.

use std::error::Error;
use std::io::{self, BufRead};
use std::process::ExitCode;

use orders::{shipping, Order};

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let mut status = ExitCode::SUCCESS;
    for (number, line) in (1..).zip(io::stdin().lock().split(b'\n')) {
        match Order::from_json(line?) {
            Ok(order) => {
                let cents = u64::from(order.total) + u64::from(shipping(&order)?);
                println!("order {} costs {cents} cents", order.id);
            }
            Err(error) => {
                for issue in error.issues() {
                    eprintln!("line {number}: {issue}");
                }
                status = ExitCode::FAILURE;
            }
        }
    }
    Ok(status)
}
