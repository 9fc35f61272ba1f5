//! Vectors of tests/specs/enr/vectors.tsv, with arguments that Rust constructs.

use enr::entropy::{calculate_network_entropy, EntropyFactors};
use enr::types::{NetworkEntropyInput, NetworkEntropyInputFields};

fn input(latency_variance_ms: f64) -> NetworkEntropyInputFields {
    NetworkEntropyInputFields {
        hops: 2,
        latency_variance_ms,
        packet_loss_probability: 0.0,
        bandwidth_saturation: 0.3,
    }
}

#[test]
fn net_13() {
    let input = NetworkEntropyInput::try_new(input(5.0)).unwrap();
    let entropy = calculate_network_entropy(&input, &EntropyFactors::from_json("{}").unwrap());
    assert!((entropy.unwrap() - 0.85).abs() < 1e-9);
}

#[test]
fn net_15() {
    assert!(NetworkEntropyInput::try_new(input(-10.0)).is_err());
}
