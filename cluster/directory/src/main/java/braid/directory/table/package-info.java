/// The control plane's bounded and expiring tables, on Caffeine. They allocate and lock, so they
/// are never used for a frame.
package braid.directory.table;
