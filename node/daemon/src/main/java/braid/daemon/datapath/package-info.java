/// Ports that wrap a guest, a fabric session or a NIC and see each of its frames.
///
/// **Thread**: the worker. The rules of the data path apply: no allocation, lock, log or exception
/// per frame.
package braid.daemon.datapath;
