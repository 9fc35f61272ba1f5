//! The C interface of mdns.h, whose rules callers must follow.
use mdns_sd::{ServiceDaemon, ServiceEvent, ServiceInfo};
use std::ffi::{c_char, c_void, CStr, CString};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

const SERVICE: &str = "_enr._tcp.local.";
/// How long other machines get to answer after the first one.
const GRACE: Duration = Duration::from_millis(1000);

struct Service(ServiceDaemon, String);

fn announce(instance: &str, port: u16) -> Option<Service> {
    let info =
        ServiceInfo::new(SERVICE, instance, &format!("{instance}.local."), "", port, None).ok()?;
    let service = Service(ServiceDaemon::new().ok()?, info.get_fullname().to_owned());
    service.0.register(info.enable_addr_auto()).ok()?;
    Some(service)
}

impl Drop for Service {
    fn drop(&mut self) {
        _ = self.0.unregister(&self.1);
        _ = self.0.shutdown();
    }
}

#[no_mangle]
unsafe extern "C" fn mdns_announce(instance: *const c_char, port: u16) -> Option<Box<Service>> {
    announce(CStr::from_ptr(instance).to_str().ok()?, port).map(Box::new)
}

#[no_mangle]
extern "C" fn mdns_withdraw(_service: Option<Box<Service>>) {}

/// A link-local IPv6 address would need the name of an interface.
fn is_usable(address: &IpAddr) -> bool {
    !address.is_loopback() && !matches!(address, IpAddr::V6(v6) if v6.is_unicast_link_local())
}

#[no_mangle]
unsafe extern "C" fn mdns_browse(
    timeout_ms: u32,
    found: unsafe extern "C" fn(*mut c_void, *const c_char),
    user: *mut c_void,
) {
    let Ok(daemon) = ServiceDaemon::new() else { return };
    let mut deadline = Instant::now() + Duration::from_millis(timeout_ms.into());
    let events = daemon.browse(SERVICE).ok();
    while let Some(Ok(event)) = events.as_ref().map(|events| events.recv_deadline(deadline)) {
        if Instant::now() > deadline {
            break;
        }
        let ServiceEvent::ServiceResolved(service) = event else { continue };
        for address in service.get_addresses().iter().map(|one| one.to_ip_addr()).filter(is_usable)
        {
            let endpoint = SocketAddr::new(address, service.get_port()).to_string();
            found(user, CString::new(endpoint).unwrap_or_default().as_ptr());
            deadline = deadline.min(Instant::now() + GRACE);
        }
    }
    _ = daemon.shutdown();
}
