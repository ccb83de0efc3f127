/// Generated sessions of a well-behaved driver, and the one oracle that judges a device in them.
///
/// **Reading order**: [DeviceChoices] lists what varies, [LegalSession] plays one plan and applies
/// each [Check], and [GeneratedSessions] searches the plans of one queue and names its failures.
///
/// **Threads**: the caller's. **Never**: knowledge of a particular device.
package braid.tck.session;
